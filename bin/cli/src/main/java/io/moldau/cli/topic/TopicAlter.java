package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.UnitConverters;
import io.moldau.config.KeyTable;
import io.moldau.report.TopicFinder;
import io.moldau.report.action.ConfigChange;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau topic alter}. */
@Command(description = "Changes a topic's configuration, or adds partitions.")
public final class TopicAlter extends AdminCommand {

    @Parameters(paramLabel = "<topic>", description = "Name of the topic")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "<n>",
            description = "New number of partitions, larger than now")
    private int partitions;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "<key=value>",
            description = "Overrides a key of the topic's configuration; may be repeated")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(
            names = "--delete-config",
            paramLabel = "<key>",
            split = ",",
            description = "Removes an override; may be repeated")
    private Set<String> unset = new LinkedHashSet<>();

    /** A command that writes to {@code console}. */
    public TopicAlter(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        set = UnitConverters.plain(KeyTable.topic(), set, console);
        ConfigChange change = new ConfigChange(ConfigResource.topic(name), set, unset);
        if (partitions == 0 && change.isEmpty()) {
            throw new Failure("nothing to change: use --partitions, --config or --delete-config");
        }
        TopicFinder.find(admin, name);
        if (!change.isEmpty()) {
            change.apply(admin);
            console.out().println("Completed updating config for topic " + name + ".");
            change.caveats().forEach(caveat -> console.err().println("moldau: " + caveat));
        }
        if (partitions != 0) {
            Futures.await(admin.addPartitions(name, partitions, List.of()));
            console.out().println("Topic " + name + " has " + partitions + " partitions.");
        }
    }
}
