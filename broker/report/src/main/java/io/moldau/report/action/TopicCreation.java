package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.NewTopic;
import io.moldau.config.KeyTable;
import io.moldau.config.Units;
import io.moldau.report.Listing;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates a topic.
 *
 * @param partitions how many, or {@link #DEFAULT}
 * @param replicationFactor of each partition, or {@link #DEFAULT}
 * @param config durations and sizes may have units
 */
public record TopicCreation(String topic, int partitions, short replicationFactor, Map<String, String> config)
        implements Action {

    /** Leaves a number to the cluster. */
    public static final int DEFAULT = -1;

    /** Converts units to the numbers that brokers read. */
    public TopicCreation {
        config = Units.plain(KeyTable.topic(), config);
    }

    @Override
    public Outcome preview(Admin admin) {
        return create(admin, true, "Topic " + topic + " could be created.");
    }

    @Override
    public Outcome run(Admin admin) {
        return create(admin, false, "Created topic " + topic + ".");
    }

    private Outcome create(Admin admin, boolean validateOnly, String summary) {
        Futures.await(
                admin.createTopic(new NewTopic(topic, partitions, replicationFactor, List.of(), config, validateOnly)));
        return new Outcome(
                summary,
                new Listing("topic", "partitions", "replication_factor", "configs")
                        .row(topic, chosen(partitions), chosen(replicationFactor), config),
                caveats());
    }

    /** Warnings of settings that brokers accept without following them. */
    public List<String> caveats() {
        return new ConfigChange(ConfigResource.topic(topic), config, Set.of()).caveats();
    }

    @Override
    public String command() {
        ShellCommand command = new ShellCommand("topic create")
                .operand(topic)
                .option("--partitions", chosen(partitions))
                .option("--replication-factor", chosen(replicationFactor));
        config.forEach((key, value) -> command.option("--config", key + "=" + value));
        return command.toString();
    }

    private static @Nullable Integer chosen(int number) {
        return number == DEFAULT ? null : number;
    }
}
