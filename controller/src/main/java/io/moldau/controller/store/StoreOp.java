package io.moldau.controller.store;

/** One operation of a transaction. A version is that of the node's data; {@link #ANY_VERSION} skips the check. */
public sealed interface StoreOp {

    /** Matches every version. */
    int ANY_VERSION = -1;

    /** The data of a node without data. ZooKeeper stores any empty array as null, as Kafka expects. */
    byte[] NO_DATA = {};

    /** The node that the operation creates, writes, deletes or checks. */
    String path();

    /** Creates a node; the parent must exist. */
    @SuppressWarnings("ArrayRecordComponent") // operations are carried, never compared
    record Create(String path, byte[] data, Lifetime lifetime) implements StoreOp {}

    /** Replaces a node's data. */
    @SuppressWarnings("ArrayRecordComponent")
    record SetData(String path, byte[] data, int expectedVersion) implements StoreOp {}

    /** Deletes a node without children. */
    record Delete(String path, int expectedVersion) implements StoreOp {}

    /** Changes nothing, and fails the transaction unless the node has this version. */
    record Check(String path, int expectedVersion) implements StoreOp {}

    /**
     * Changes no node, and fails the transaction unless the node exists. Raises the czxid of later nodes: a quorum
     * raises it above {@code floor} at once, ZooKeeper only by one, as with every transaction.
     */
    record RaiseCzxid(String path, long floor) implements StoreOp {}

    /** How long a created node exists, and whether its name is extended. */
    enum Lifetime {
        /** Until deleted. */
        PERSISTENT,
        /** Until the session that created it ends. */
        EPHEMERAL,
        /** Until deleted; ten digits that grow with each child are appended to the name. */
        PERSISTENT_SEQUENTIAL
    }

    static Create create(String path, byte[] data) {
        return new Create(path, data, Lifetime.PERSISTENT);
    }

    static Create createEphemeral(String path, byte[] data) {
        return new Create(path, data, Lifetime.EPHEMERAL);
    }

    static SetData set(String path, byte[] data, int expectedVersion) {
        return new SetData(path, data, expectedVersion);
    }

    /** The approximate size of the operation in a transaction, which the store bounds. */
    default int sizeBytes() {
        int overhead = 32 + path().length();
        if (this instanceof Create create) {
            return overhead + create.data().length;
        }
        return this instanceof SetData set ? overhead + set.data().length : overhead;
    }
}
