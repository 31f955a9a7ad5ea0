package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.NewTopic;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.config.KeyTable;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.Format;
import io.moldau.report.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau topic create}. */
@Command(description = "Creates a topic.")
public final class TopicCreate extends AdminCommand {

    @Parameters(paramLabel = "<topic>", description = "Name of the topic")
    private String name = "";

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "<n>",
            description = "Number of partitions (default: the cluster's)")
    private int partitions = -1;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "<n>",
            description = "Replicas of each partition (default: the cluster's)")
    private short replicationFactor = -1;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "<key=value>",
            description = "Overrides a key of the topic's configuration; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Succeed if the topic exists already")
    private boolean ifNotExists;

    @Option(names = "--validate-only", description = "Check the request without creating the topic")
    private boolean validateOnly;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public TopicCreate(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        config = UnitConverters.plain(KeyTable.topic(), config, console);
        boolean created = create(admin);
        warnOfIneffectiveSettings(config, console);
        if (format.format() == Format.JSON) {
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("topic", name);
            result.put("created", created);
            Json.print(result, console.out());
        } else if (created) {
            console.out().println("Created topic " + name + ".");
        } else {
            console.out().println(validateOnly ? "Topic " + name + " could be created." : "Topic " + name + " exists.");
        }
    }

    /** Brokers accept such keys without a warning, because Kafka knows them. */
    static void warnOfIneffectiveSettings(Map<String, String> config, Console console) {
        config.forEach((key, value) -> TopicConfig.withoutEffect(key, value)
                .ifPresent(warning -> console.err().println("moldau: " + warning)));
    }

    private boolean create(Admin admin) {
        try {
            Futures.await(admin.createTopic(
                    new NewTopic(name, partitions, replicationFactor, List.of(), config, validateOnly)));
            return !validateOnly;
        } catch (ApiException e) {
            if (ifNotExists && e.error() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                return false;
            }
            throw e;
        }
    }
}
