package io.moldau.broker.coordinator.group.common;

/** The ids of groups. Stateless. */
public final class GroupIds {

    /**
     * Kafka's only limit is the length of a protocol string. Only a client that wants to fill the coordinator's memory
     * uses longer ids.
     */
    private static final int MAX_LENGTH = 8_192;

    private GroupIds() {}

    /**
     * The partition of {@code __consumer_offsets} in which a group is stored, by Kafka's rule.
     *
     * @param partitions the number of partitions of the topic
     */
    public static int partitionOf(String groupId, int partitions) {
        int hash = groupId.hashCode();
        // This hash has no absolute value; Kafka uses 0.
        return hash == Integer.MIN_VALUE ? 0 : Math.abs(hash) % partitions;
    }

    /** Whether a group with this id may have members. */
    public static boolean mayHaveMembers(String groupId) {
        return !groupId.isEmpty() && mayHaveOffsets(groupId);
    }

    /** Whether a group with this id may have offsets: some very old consumers commit with an empty id. */
    public static boolean mayHaveOffsets(String groupId) {
        return groupId.length() <= MAX_LENGTH;
    }
}
