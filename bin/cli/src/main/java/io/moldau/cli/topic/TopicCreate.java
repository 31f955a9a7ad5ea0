package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.config.KeyTable;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.action.Outcome;
import io.moldau.report.action.TopicCreation;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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
    private int partitions = TopicCreation.DEFAULT;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "<n>",
            description = "Replicas of each partition (default: the cluster's)")
    private short replicationFactor = TopicCreation.DEFAULT;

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
        TopicCreation creation = new TopicCreation(name, partitions, replicationFactor, config);
        Optional<Outcome> outcome = create(admin, creation);
        boolean created = outcome.isPresent() && !validateOnly;
        creation.caveats().forEach(caveat -> console.err().println("moldau: " + caveat));
        if (format.format() == Format.JSON) {
            Map<String, Object> result = new LinkedHashMap<>();
            result.put("topic", name);
            result.put("created", created);
            Json.print(result, console.out());
        } else {
            console.out().println(outcome.map(Outcome::summary).orElse("Topic " + name + " exists."));
        }
    }

    /** Empty if the topic exists, and may. */
    private Optional<Outcome> create(Admin admin, TopicCreation creation) {
        try {
            return Optional.of(validateOnly ? creation.preview(admin) : creation.run(admin));
        } catch (ApiException e) {
            if (ifNotExists && e.error() == ErrorCode.TOPIC_ALREADY_EXISTS) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
