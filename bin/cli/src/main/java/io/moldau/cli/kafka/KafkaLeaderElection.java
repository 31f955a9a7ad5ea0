package io.moldau.cli.kafka;

import static io.moldau.cli.kafka.Columns.joined;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-leader-election}. */
@Command(description = "Elects leaders of partitions, with the options of Kafka's tool.")
public final class KafkaLeaderElection extends KafkaCommand {

    /** What kind of leader. */
    enum Type {
        /** The first replica. */
        PREFERRED,
        /** Any live replica, for a partition without a leader. */
        UNCLEAN
    }

    @Option(names = "--election-type", required = true, paramLabel = "<type>", description = "preferred or unclean")
    private Type type = Type.PREFERRED;

    @Option(names = "--all-topic-partitions", description = "Every partition")
    private boolean all;

    @Option(names = "--topic", paramLabel = "<topic>", description = "With --partition: the topic")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "<n>", description = "The partition")
    private @Nullable Integer partition;

    @Option(names = "--path-to-json-file", paramLabel = "<file>", description = "A file that lists partitions")
    private @Nullable String file;

    @Option(names = "--admin.config", paramLabel = "<file>", description = "A file of client properties")
    private @Nullable String clientFile;

    /** A command that writes to {@code console}. */
    public KafkaLeaderElection(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void addTo(Map<String, String> properties, Console console) {
        read(clientFile, console).forEach(properties::putIfAbsent);
    }

    @Override
    int run(Admin admin, Console console) {
        List<TopicPartition> wanted = wanted(admin);
        Map<TopicPartition, ApiException> refused =
                Futures.await(admin.partitions().elect(wanted, type == Type.UNCLEAN));
        List<TopicPartition> elected = new ArrayList<>(wanted);
        elected.removeAll(refused.keySet());
        List<TopicPartition> unneeded = refused.keySet().stream()
                .filter(each -> isUnneeded(refused.get(each)))
                .toList();
        if (!elected.isEmpty()) {
            console.out()
                    .println("Successfully completed leader election (" + type + ") for partitions " + joined(elected));
        }
        if (!unneeded.isEmpty() && !all) {
            console.out().println("Valid replica already elected for partitions " + joined(unneeded));
        }
        refused.forEach((each, reason) -> {
            if (!isUnneeded(reason)) {
                console.out()
                        .println("Error completing leader election (" + type + ") for partition: " + each + ": "
                                + ErrorNames.describe(reason));
            }
        });
        int failed = refused.size() - unneeded.size();
        if (failed > 0) {
            throw new Failure(failed + " replica(s) could not be elected");
        }
        return 0;
    }

    private static boolean isUnneeded(@Nullable ApiException reason) {
        return reason != null && reason.error() == ErrorCode.ELECTION_NOT_NEEDED;
    }

    private List<TopicPartition> wanted(Admin admin) {
        if ((all ? 1 : 0) + (topic != null ? 1 : 0) + (file != null ? 1 : 0) != 1
                || (topic == null) != (partition == null)) {
            throw new Failure("choose one of --topic with --partition, --path-to-json-file and --all-topic-partitions");
        }
        if (topic != null && partition != null) {
            return List.of(new TopicPartition(topic, partition));
        }
        return file != null
                ? List.copyOf(PartitionFile.read(file, null, console).keySet())
                : Futures.await(admin.topics()).stream()
                        .flatMap(each -> each.partitions().stream()
                                .map(found -> new TopicPartition(each.name(), found.partition())))
                        .toList();
    }
}
