package io.moldau.controller.store;

/**
 * A node as read. It is in the protocol's module, so that the admin client needs no controller.
 *
 * @param data never null; empty when the node has none. Shared: must not be changed
 * @param version of the data; 0 after creation, one more with each write
 * @param czxid identifies the transaction that created the node; grows over the whole tree
 * @param createdMs wall time of the store when the node was created
 * @param ephemeralOwner the session whose end deletes the node, or 0
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StoredNode(byte[] data, int version, long czxid, long createdMs, long ephemeralOwner) {}
