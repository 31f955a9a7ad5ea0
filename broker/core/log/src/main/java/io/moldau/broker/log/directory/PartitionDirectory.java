package io.moldau.broker.log.directory;

import io.moldau.protocol.api.TopicPartition;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The names of partition directories, in use, being copied by a move, and waiting for deletion. */
public final class PartitionDirectory {
    private static final String DELETED_SUFFIX = "-delete";

    /**
     * How Kafka and {@link #deletedName} mark a directory. Others that just end with the suffix must not be deleted.
     */
    private static final Pattern DELETED = Pattern.compile(".*\\.[0-9a-f]{32}" + DELETED_SUFFIX);

    private static final String FUTURE_SUFFIX = "-future";
    private static final Pattern FUTURE = Pattern.compile("(.*)\\.[0-9a-f]{32}" + FUTURE_SUFFIX);
    private static final int UNIQUE_LENGTH = 1 + 32;

    private static final int MAX_NAME_LENGTH = 255;
    private static final int MAX_TOPIC_LENGTH = 249;

    private PartitionDirectory() {}

    public static String nameOf(TopicPartition partition) {
        return partition.topic() + "-" + partition.partition();
    }

    /** The partition whose directory has this name, or null if no partition in use has such a name. */
    public static @Nullable TopicPartition parse(String name) {
        int dash = name.lastIndexOf('-');
        if (dash <= 0 || dash == name.length() - 1 || dash > MAX_TOPIC_LENGTH) {
            return null;
        }
        String topic = name.substring(0, dash);
        for (int i = 0; i < dash; i++) {
            if (!isTopicChar(name.charAt(i))) {
                return null;
            }
        }
        try {
            int partition = Integer.parseInt(name.substring(dash + 1));
            var parsed = new TopicPartition(topic, partition);
            return partition >= 0 && nameOf(parsed).equals(name) ? parsed : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static boolean isTopicChar(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-".indexOf(c) >= 0;
    }

    /** Whether this is the name of a partition directory that is marked for deletion. */
    public static boolean isDeleted(String name) {
        return name.endsWith(DELETED_SUFFIX) && DELETED.matcher(name).matches();
    }

    /** The name of a directory that is marked for deletion: unique, and never that of a partition in use. */
    public static String deletedName(TopicPartition partition, RandomGenerator random) {
        return uniqueName(partition, random, DELETED_SUFFIX);
    }

    /** Whether the name of a future directory has room for the whole topic, which a restart needs. */
    public static boolean hasFutureName(TopicPartition partition) {
        return nameOf(partition).length() + UNIQUE_LENGTH + FUTURE_SUFFIX.length() <= MAX_NAME_LENGTH;
    }

    /** A unique name for the copy of a move, as Kafka has it; the partition must {@linkplain #hasFutureName have} one. */
    public static String futureName(TopicPartition partition, RandomGenerator random) {
        return uniqueName(partition, random, FUTURE_SUFFIX);
    }

    /** The partition whose future directory has this name, or null if this is no such name. */
    public static @Nullable TopicPartition parseFuture(String name) {
        if (!name.endsWith(FUTURE_SUFFIX)) {
            return null;
        }
        Matcher future = FUTURE.matcher(name);
        return future.matches() ? parse(future.group(1)) : null;
    }

    /** The name of a directory that brokers neither serve nor delete: unique, and never that of a partition in use. */
    public static String strayName(TopicPartition partition, RandomGenerator random) {
        return uniqueName(partition, random, "-stray");
    }

    /** The name of a stray that has an id of its own. */
    public static String strayName(TopicPartition partition, UUID id) {
        return uniqueName(partition, id, "-stray");
    }

    private static String uniqueName(TopicPartition partition, RandomGenerator random, String suffix) {
        return uniqueName(partition, new UUID(random.nextLong(), random.nextLong()), suffix);
    }

    /** Shortens only the topic: Kafka does not start with a directory whose name has no partition number. */
    private static String uniqueName(TopicPartition partition, UUID id, String suffix) {
        String end = "-%s.%016x%016x%s"
                .formatted(partition.partition(), id.getMostSignificantBits(), id.getLeastSignificantBits(), suffix);
        String start = partition.topic();
        return start.substring(0, Math.min(start.length(), MAX_NAME_LENGTH - end.length())) + end;
    }
}
