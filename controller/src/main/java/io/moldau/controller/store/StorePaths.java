package io.moldau.controller.store;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The paths of nodes: those of a ZooKeeper-mode Kafka cluster, below the chroot of the store. */
public final class StorePaths {

    /** Consumers before Kafka 0.9 wrote below this node, so it has no ACLs. */
    public static final String CONSUMERS = "/consumers";

    public static final String CLUSTER_ID = "/cluster/id";
    public static final String CONTROLLER = "/controller";
    public static final String CONTROLLER_EPOCH = "/controller_epoch";
    public static final String BROKER_IDS = "/brokers/ids";
    public static final String BROKER_SEQUENCE = "/brokers/seqid";
    public static final String TOPICS = "/brokers/topics";
    public static final String DELETE_TOPICS = "/admin/delete_topics";
    public static final String REASSIGNMENT = "/admin/reassign_partitions";
    public static final String ISR_CHANGES = "/isr_change_notification";
    public static final String LOG_DIR_EVENTS = "/log_dir_event_notification";
    public static final String CONFIG_CHANGES = "/config/changes";
    public static final String PRODUCER_ID_BLOCK = "/latest_producer_id_block";
    public static final String TOKEN_ROOT = "/delegation_token";
    public static final String TOKENS = TOKEN_ROOT + "/tokens";
    public static final String TOKEN_CHANGES = TOKEN_ROOT + "/token_changes";

    /** Kafka has no such node: its {@code /migration} concerns KRaft. */
    public static final String MIGRATION = "/moldau_migration";

    /** Every node that must exist before all others, parents first. */
    public static final List<String> PERSISTENT = List.of(
            CONSUMERS,
            "/cluster",
            "/brokers",
            BROKER_IDS,
            TOPICS,
            BROKER_SEQUENCE,
            "/config",
            CONFIG_CHANGES,
            "/config/topics",
            "/config/clients",
            "/config/users",
            "/config/brokers",
            "/config/ips",
            "/admin",
            DELETE_TOPICS,
            ISR_CHANGES,
            LOG_DIR_EVENTS,
            PRODUCER_ID_BLOCK);

    private static final Pattern STATE = Pattern.compile(TOPICS + "/([^/]+)/partitions/(\\d{1,9})/state");

    private StorePaths() {}

    /** The partition whose state a node has; empty for any other path. */
    public static Optional<TopicPartition> partitionOfState(String path) {
        Matcher parts = STATE.matcher(path);
        return parts.matches()
                ? Optional.of(new TopicPartition(parts.group(1), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** Whether ZooKeeper accepts this as one part of a path. */
    public static boolean isValidName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c == '/' || Character.isISOControl(c) || (c >= 0xd800 && c <= 0xf8ff) || c >= 0xfff0) {
                return false;
            }
        }
        return !name.isEmpty() && !name.equals(".") && !name.equals("..");
    }

    public static String broker(int id) {
        return BROKER_IDS + "/" + id;
    }

    /** Asks a broker that answers no ping whether it lives; the broker deletes the node. Kafka has no such node. */
    public static String challenge(int brokerId) {
        return "/moldau_challenge_" + brokerId;
    }

    /** The names of nodes that are ids of brokers or partitions; no broker creates other names. */
    public static List<Integer> numbers(List<String> names) {
        List<Integer> numbers = new ArrayList<>(names.size());
        for (String name : names) {
            if (isNumber(name)) {
                numbers.add(Integer.valueOf(name));
            }
        }
        return numbers;
    }

    /** Whether this is an int as a broker writes it, without a sign or leading zeros. */
    static boolean isNumber(String name) {
        long value = 0;
        for (int i = 0; i < name.length(); i++) {
            char digit = name.charAt(i);
            value = 10 * value + digit - '0';
            if (digit < '0' || digit > '9' || value > Integer.MAX_VALUE || (value == 0 && name.length() > 1)) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    public static String topic(String name) {
        return TOPICS + "/" + name;
    }

    /** The topic to which a node below {@link #TOPICS} belongs; empty for other nodes. */
    public static Optional<String> topicOf(String path) {
        int start = TOPICS.length() + 1;
        int end = path.indexOf('/', start);
        return path.startsWith(TOPICS + "/")
                ? Optional.of(path.substring(start, end < 0 ? path.length() : end))
                : Optional.empty();
    }

    /** The parent of a topic's partitions. */
    public static String partitions(String topic) {
        return topic(topic) + "/partitions";
    }

    public static String partition(String topic, int partition) {
        return partitions(topic) + "/" + partition;
    }

    /** The node with a partition's leader and ISR. */
    public static String partitionState(String topic, int partition) {
        return partition(topic, partition) + "/state";
    }

    /** Whether this is the node with some partition's leader and ISR. */
    public static boolean isPartitionState(String path) {
        // A topic may have the name "state", but no name has a slash.
        return path.startsWith(TOPICS + "/") && path.contains("/partitions/") && path.endsWith("/state");
    }

    /** Whether a node may hold credentials or passwords. */
    public static boolean isSensitive(String path) {
        return Stream.of(configs(ConfigEntity.Kind.USERS), configs(ConfigEntity.Kind.BROKERS), TOKENS)
                .anyMatch(path::startsWith);
    }

    /** The node that marks a topic for deletion. */
    public static String deletion(String topic) {
        return DELETE_TOPICS + "/" + topic;
    }

    public static String config(ConfigEntity entity) {
        return "/config/" + entity.path();
    }

    public static String token(String id) {
        return TOKENS + "/" + id;
    }

    /** The parent of all entities of a kind. */
    public static String configs(ConfigEntity.Kind kind) {
        return "/config/" + kind.path();
    }

    /** The path of change notifications without their sequence number. */
    static String configChangePrefix() {
        return CONFIG_CHANGES + "/config_change_";
    }

    /** The path of notifications of failed log directories without their sequence number. */
    public static String logDirEventPrefix() {
        return LOG_DIR_EVENTS + "/log_dir_event_";
    }
}
