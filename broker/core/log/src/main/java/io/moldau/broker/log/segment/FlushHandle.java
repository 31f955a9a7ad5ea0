package io.moldau.broker.log.segment;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Makes one segment durable on a background thread, while the loop appends to it. To be closed once. */
public final class FlushHandle implements AutoCloseable {
    private final SharedFile file;
    private final @Nullable SharedFile transactions;

    /**
     * Takes over one reference to each file.
     *
     * @param transactions the index of aborted transactions if it has changed, or null. The other indexes need not be
     *     forced: they can be rebuilt from the segment alone
     */
    FlushHandle(SharedFile file, @Nullable SharedFile transactions) {
        this.file = file;
        this.transactions = transactions;
    }

    /** Whether this flush includes the index of aborted transactions, whose file may be new. */
    public boolean hasTransactionIndex() {
        return transactions != null;
    }

    /** Blocks until everything written before the call is on disk. Must not be repeated after it failed. */
    public void force() throws IOException {
        file.file().force();
        if (transactions != null) {
            transactions.file().force();
        }
    }

    @Override
    public void close() {
        file.release();
        if (transactions != null) {
            transactions.release();
        }
    }
}
