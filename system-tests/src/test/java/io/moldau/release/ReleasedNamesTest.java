package io.moldau.release;

import io.moldau.cli.AllCommands;
import io.moldau.config.KeyTable;
import java.io.IOException;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The commands, flags and keys of every release still exist. */
class ReleasedNamesTest {

    @Test
    void commandsAndFlagsStay() throws IOException {
        Set<String> offered = new HashSet<>();
        AllCommands.specs().forEach((command, spec) -> {
            offered.add(command);
            for (OptionSpec option : spec.options()) {
                for (String name : option.names()) {
                    describe(command + " " + name, option, offered);
                }
            }
            for (PositionalParamSpec parameter : spec.positionalParameters()) {
                describe(command + " #" + (parameter.index().min() + 1), parameter, offered);
            }
        });
        Releases.compare("commands.txt", offered);
    }

    /** A line for each way to write an argument: alone, with any value, or with each constant of its enum. */
    private static void describe(String name, ArgSpec argument, Set<String> offered) {
        if (argument.isOption() && argument.arity().min() == 0) {
            offered.add(name);
        }
        if (argument.arity().max() > 0) {
            offered.add(name + (argument.isMultiValue() ? " <value>..." : " <value>"));
            if (argument.isMultiValue()) {
                offered.add(name + " <value>");
            }
            Object[] constants = argument.auxiliaryTypes()[0].getEnumConstants();
            for (Object constant : constants == null ? new Object[0] : constants) {
                offered.add(name + " " + constant.toString().toLowerCase(Locale.ROOT));
            }
        }
    }

    @Test
    void keysStay() throws IOException {
        Set<String> offered = new HashSet<>();
        Map.of(
                        "broker", KeyTable.broker(),
                        "topic", KeyTable.topic(),
                        "producer", KeyTable.producer(),
                        "consumer", KeyTable.consumer(),
                        "admin", KeyTable.admin())
                .forEach((owner, table) -> table.keys().forEach(key -> offered.add(owner + " " + key.name())));
        Releases.compare("keys.txt", offered);
    }
}
