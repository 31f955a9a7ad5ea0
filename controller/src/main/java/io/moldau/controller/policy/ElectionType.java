package io.moldau.controller.policy;

/** How a requested election chooses the leader; the id stands for it in requests (KIP-460). */
public enum ElectionType {
    /** The first of the replicas, if it is in sync. */
    PREFERRED(0),

    /** The longest log among the live replicas of a partition without a leader: records may be lost. */
    UNCLEAN(1);

    private final byte id;

    ElectionType(int id) {
        this.id = (byte) id;
    }

    public byte id() {
        return id;
    }
}
