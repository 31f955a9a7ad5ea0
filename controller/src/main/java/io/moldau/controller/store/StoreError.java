package io.moldau.controller.store;

/** The error of a request to the store. */
public enum StoreError {
    /** The node, or the parent of a node to be created, does not exist. */
    NO_NODE,
    /** The node to be created exists. */
    NODE_EXISTS,
    /** The node does not have the expected version: another client wrote it. */
    BAD_VERSION,
    /** The node to be deleted has children. */
    NOT_EMPTY,
    /** The session ended before the request took effect. */
    SESSION_EXPIRED,
    /** The connection broke before the answer arrived: it is unknown whether a write took effect. */
    CONNECTION_LOSS,
    /** This client has not authenticated, or the ACLs of the node do not admit it. */
    DENIED,
    /** Anything else: limits, a closed store, a malformed node. */
    FAILED;

    /** Whether the same read may succeed later although nothing changes in the store. */
    public boolean isConnection() {
        return this == CONNECTION_LOSS || this == SESSION_EXPIRED;
    }
}
