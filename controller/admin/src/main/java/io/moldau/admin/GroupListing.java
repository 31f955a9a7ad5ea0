package io.moldau.admin;

/**
 * A group in a list of groups.
 *
 * @param state as the protocol names it, such as {@code Stable}; empty from brokers whose response has no state
 * @param protocolType the type of its members: {@code consumer}, {@code connect} or another; empty when it never had
 *     members
 * @param type the group protocol, {@code classic}, {@code consumer} (KIP-848) or {@code share} (KIP-932);
 *     empty from brokers whose response has none
 * @param coordinator the broker that coordinates it
 */
public record GroupListing(String group, String state, String protocolType, String type, int coordinator) {

    /** The state of a group that has offsets but no members. */
    public static final String EMPTY = "Empty";

    /** The state of a group that does not exist. */
    public static final String DEAD = "Dead";

    /** The type of a group whose members join and sync, and compute the assignment themselves. */
    public static final String CLASSIC = "classic";

    /** The type of a group of the consumer protocol (KIP-848), whose coordinator assigns the partitions. */
    public static final String CONSUMER = "consumer";

    /** The type of a share group (KIP-932), whose members take records from the same partitions. */
    public static final String SHARE = "share";

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated pass the type
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public GroupListing(String group, String state, String protocolType, int coordinator) {
        this(group, state, protocolType, "", coordinator);
    }

    /** Whether it is a share group, which has start offsets instead of committed ones. */
    public boolean isShare() {
        return type.equals(SHARE);
    }
}
