package io.moldau.controller.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Splits a long list of operations into transactions that the store accepts: ZooKeeper rejects packets larger than a
 * megabyte, and a transaction with many thousands of operations would delay all others.
 */
public final class TransactionSize {

    /** The most operations in one transaction. */
    public static final int MAX_OPS = 1_000;

    static final int MAX_BYTES = 512 * 1024;

    /** The most data in one node. ZooKeeper closes the connection of a client that sends more than a megabyte. */
    public static final int MAX_NODE_BYTES = 1_000_000;

    private TransactionSize() {}

    /**
     * Says why the store would refuse a node with this data; empty if it fits.
     *
     * @param what the subject of the message
     */
    public static Optional<String> problemOf(String what, byte[] data) {
        return problemOf(what, data, MAX_NODE_BYTES);
    }

    /** The same for a node that has to stay below {@code maxBytes}. */
    public static Optional<String> problemOf(String what, byte[] data, int maxBytes) {
        return data.length <= maxBytes
                ? Optional.empty()
                : Optional.of(what + " would take " + data.length + " bytes in the metadata store, where the limit is "
                        + maxBytes);
    }

    /** The operations in their order, in as few transactions as possible. Each has at least one. */
    public static List<List<StoreOp>> split(List<StoreOp> ops) {
        List<List<StoreOp>> transactions = new ArrayList<>();
        List<StoreOp> current = new ArrayList<>();
        int bytes = 0;
        for (StoreOp op : ops) {
            if (!current.isEmpty() && (current.size() >= MAX_OPS || bytes + op.sizeBytes() > MAX_BYTES)) {
                transactions.add(current);
                current = new ArrayList<>();
                bytes = 0;
            }
            current.add(op);
            bytes += op.sizeBytes();
        }
        if (!current.isEmpty()) {
            transactions.add(current);
        }
        return transactions;
    }
}
