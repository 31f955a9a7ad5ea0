package io.moldau.consumer;

/** What a {@link ShareConsumer} says about a record. */
public enum AcknowledgeType {
    /** The record is handled, and is not delivered again. */
    ACCEPT(1),
    /** Any member may get the record again, unless it has reached the group's delivery limit. */
    RELEASE(2),
    /** The record cannot be handled, and is not delivered again. It gets a dead letter if the group writes them. */
    REJECT(3),
    /** The work goes on: the lock begins anew, and the record needs another acknowledgement later. */
    RENEW(4);

    private final byte id;

    AcknowledgeType(int id) {
        this.id = (byte) id;
    }

    byte id() {
        return id;
    }
}
