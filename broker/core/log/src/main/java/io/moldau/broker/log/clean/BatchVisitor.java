package io.moldau.broker.log.clean;

import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;

/** Receives the batches of one pass, in the order of their offsets. For one thread at a time. */
public interface BatchVisitor {

    /**
     * Receives the next batch, whose checksum is valid.
     *
     * @param batch is whole in its buffer, and valid only during the call
     * @return false to end the pass
     */
    boolean take(RecordBatch batch) throws IOException;
}
