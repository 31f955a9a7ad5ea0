package io.moldau.cli.kafka;

import static io.moldau.cli.kafka.Columns.joined;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.NewTopic;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-topics}. */
@Command(description = "Lists, creates, describes, changes and deletes topics, with the options of Kafka's tool.")
public final class KafkaTopics extends KafkaCommand {

    private static final String MIN_IN_SYNC = "min.insync.replicas";

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--list", description = "Print the names of the topics")
        private boolean list;

        @Option(names = "--create", description = "Create a topic")
        private boolean create;

        @Option(names = "--describe", description = "Print the partitions and settings of topics")
        private boolean describe;

        @Option(names = "--alter", description = "Add partitions")
        private boolean alter;

        @SuppressWarnings("UnusedVariable") // the default when the others are not given
        @Option(names = "--delete", description = "Delete topics")
        private boolean delete;
    }

    /** Which partitions {@code --describe} prints: one condition at most. */
    static final class Condition {
        @Option(names = "--under-replicated-partitions", description = "Only partitions with a replica out of sync")
        private boolean underReplicated;

        @Option(names = "--unavailable-partitions", description = "Only partitions without a leader")
        private boolean unavailable;

        @Option(names = "--under-min-isr-partitions", description = "Only partitions below min.insync.replicas")
        private boolean underMinInSync;

        @Option(names = "--at-min-isr-partitions", description = "Only partitions with just min.insync.replicas")
        private boolean atMinInSync;

        @Option(names = "--topics-with-overrides", description = "Only topics with settings, without partitions")
        private boolean overrides;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @ArgGroup
    private @Nullable Condition condition;

    @Option(
            names = "--topic",
            paramLabel = "<name>",
            description = "The topic; a regular expression except with --create")
    private @Nullable String topic;

    @Option(names = "--topic-id", paramLabel = "<id>", description = "With --describe: the id of the topic")
    private @Nullable String id;

    @Option(names = "--partitions", paramLabel = "<n>", description = "Number of partitions")
    private @Nullable Integer partitions;

    @Option(names = "--replication-factor", paramLabel = "<n>", description = "Replicas of each partition")
    private short replicationFactor = -1;

    @Option(
            names = "--replica-assignment",
            paramLabel = "<ids>",
            split = ",",
            description = "The brokers of each partition: 1:2,2:3 for two partitions with two replicas. With --alter"
                    + " those of the present partitions come first, and do not change")
    private List<String> assignment = List.of();

    @Option(names = "--config", paramLabel = "<key=value>", description = "A setting of the new topic; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--if-exists", description = "Succeed if there is no such topic")
    private boolean ifExists;

    @Option(names = "--if-not-exists", description = "Succeed if the topic already exists")
    private boolean ifNotExists;

    @Option(names = "--exclude-internal", description = "Leave out internal topics")
    private boolean excludeInternal;

    /** A command that writes to {@code console}. */
    public KafkaTopics(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        if (!action.list && !action.describe) {
            required(topic, "--topic");
        }
        if (action.alter) {
            required(partitions, "--partitions");
        }
        try {
            if (action.create) {
                create(admin, console);
            } else if (action.list) {
                matchingTopics(admin, true).forEach(found -> console.out().println(found.name()));
            } else if (action.describe) {
                describe(admin, console);
            } else if (action.alter) {
                matchingTopics(admin, ifExists).forEach(found -> addPartitions(admin, found));
            } else {
                matchingTopics(admin, ifExists).forEach(found -> Futures.await(admin.deleteTopic(found.name())));
            }
            return 0;
        } catch (ApiException | Failure e) {
            console.out().println("Error while executing topic command : " + e.getMessage());
            if (e instanceof ApiException refused) {
                console.err().println("ERROR " + ErrorNames.describe(refused));
                return 1;
            }
            throw e;
        }
    }

    private static void refuse(boolean condition, String message) {
        if (condition) {
            throw new Failure(message);
        }
    }

    private void create(Admin admin, Console console) {
        String name = required(topic, "--topic");
        if (name.contains(".") || name.contains("_")) {
            console.out()
                    .println("WARNING: Due to limitations in metric names, topics with a period ('.') or underscore"
                            + " ('_') could collide. To avoid issues it is best to use either, but not both.");
        }
        try {
            refuse(
                    !assignment.isEmpty() && (partitions != null || replicationFactor != -1),
                    "--replica-assignment takes the place of --partitions and --replication-factor");
            int count = partitions == null ? -1 : partitions;
            Futures.await(admin.createTopic(new NewTopic(name, count, replicationFactor, assignment(), config, false)));
            console.out().println("Created topic " + name + ".");
        } catch (ApiException e) {
            if (!ifNotExists || e.error() != ErrorCode.TOPIC_ALREADY_EXISTS) {
                throw e;
            }
        }
    }

    /** An assignment names the brokers of all partitions; the entries for existing partitions are ignored. */
    private void addPartitions(Admin admin, TopicDescription present) {
        List<List<Integer>> all = assignment();
        List<List<Integer>> added =
                all.subList(Math.min(all.size(), present.partitions().size()), all.size());
        Futures.await(admin.addPartitions(present.name(), required(partitions, "--partitions"), added));
    }

    private List<List<Integer>> assignment() {
        try {
            return assignment.stream()
                    .map(ids -> Arrays.stream(ids.split(":", -1))
                            .map(Integer::valueOf)
                            .toList())
                    .toList();
        } catch (NumberFormatException e) {
            throw new Failure("--replica-assignment is a list of broker ids such as 1:2,2:3, not "
                    + String.join(",", assignment));
        }
    }

    /** The topics that match; fails if there are none, unless {@code mayBeNone}. */
    private List<TopicDescription> matchingTopics(Admin admin, boolean mayBeNone) {
        Predicate<String> matches = topic == null ? any -> true : pattern(topic).asMatchPredicate();
        List<TopicDescription> found = Futures.await(admin.topics()).stream()
                .filter(each -> matches.test(each.name()) && !(excludeInternal && each.internal()))
                .filter(each -> id == null || id.equals(each.id().toString()))
                .toList();
        if (found.isEmpty() && !mayBeNone && (topic != null || id != null)) {
            throw new Failure((id == null ? "Topic '" + topic : "TopicId '" + id) + "' does not exist as expected");
        }
        return found;
    }

    /** Kafka treats a comma as "or". */
    static Pattern pattern(String topics) {
        try {
            return Pattern.compile(topics.strip().replace(',', '|'));
        } catch (PatternSyntaxException e) {
            throw new Failure(topics + " is not a valid regular expression: " + e.getDescription());
        }
    }

    private void describe(Admin admin, Console console) {
        List<TopicDescription> found = matchingTopics(admin, ifExists);
        Map<ConfigResource, List<ConfigValue>> configs = Futures.await(admin.configs()
                .describe(
                        found.stream()
                                .map(each -> ConfigResource.topic(each.name()))
                                .toList(),
                        Set.of()));
        Map<TopicPartition, Reassignment> moves =
                Futures.await(admin.partitions().reassignments());
        for (TopicDescription each : found) {
            List<ConfigValue> settings = configs.getOrDefault(ConfigResource.topic(each.name()), List.of());
            String overrides = settings.stream()
                    .filter(setting -> setting.source() != ConfigSource.DEFAULT_CONFIG)
                    .map(setting -> setting.name() + "=" + setting.value())
                    .collect(Collectors.joining(","));
            if (condition == null || (condition.overrides && !overrides.isEmpty())) {
                console.out()
                        .printf(
                                "Topic: %s\tTopicId: %s\tPartitionCount: %d\tReplicationFactor: %d\tConfigs: %s%n",
                                each.name(), each.id(), each.partitions().size(), replicas(each, 0, moves), overrides);
            }
            int minInSync = settings.stream()
                    .filter(setting -> setting.name().equals(MIN_IN_SYNC) && setting.value() != null)
                    .mapToInt(setting -> Integer.parseInt(String.valueOf(setting.value())))
                    .findFirst()
                    .orElse(1);
            for (int i = 0; i < each.partitions().size(); i++) {
                PartitionDescription partition = each.partitions().get(i);
                if (isShown(partition, replicas(each, i, moves), minInSync)) {
                    print(each.name(), partition, moves.get(new TopicPartition(each.name(), i)), console);
                }
            }
        }
    }

    /** The number of a partition's replicas, without those that a reassignment is adding. */
    private static int replicas(TopicDescription topic, int partition, Map<TopicPartition, Reassignment> moves) {
        int all = topic.partitions().get(partition).replicas().size();
        Reassignment move = moves.get(new TopicPartition(topic.name(), partition));
        return move == null ? all : all - move.adding().size();
    }

    private boolean isShown(PartitionDescription partition, int replicas, int minInSync) {
        int inSync = partition.inSync().size();
        return condition == null
                || (condition.underReplicated && inSync < replicas)
                || (condition.unavailable && partition.isOffline())
                || (condition.underMinInSync && (partition.isOffline() || inSync < minInSync))
                || (condition.atMinInSync && inSync == minInSync);
    }

    private static void print(
            String topic, PartitionDescription partition, @Nullable Reassignment move, Console console) {
        console.out()
                .printf(
                        "\tTopic: %s\tPartition: %d\tLeader: %s\tReplicas: %s\tIsr: %s%s\tElr: N/A\tLastKnownElr: N/A%n",
                        topic,
                        partition.partition(),
                        partition.isOffline() ? "none" : partition.leader(),
                        joined(partition.replicas()),
                        joined(partition.inSync()),
                        move == null
                                ? ""
                                : "\tAdding Replicas: " + joined(move.adding()) + "\tRemoving Replicas: "
                                        + joined(move.removing()));
    }
}
