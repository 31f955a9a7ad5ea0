package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.record.RecordBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reads of consumers below the first segment of a log. Owned by the partition's loop. */
final class BucketReads {
    private static final Logger LOG = LoggerFactory.getLogger(BucketReads.class);

    private final Log log;
    private final Runnable wake;
    private boolean warned;

    /** @param wake wakes the consumers that wait for the partition */
    BucketReads(Log log, Runnable wake) {
        this.log = log;
        this.wake = wake;
    }

    /** Returns null if the next record is in the first segment. */
    @Nullable
    ReadResult read(Reader.Consumer consumer, ReadRequest request) {
        RemoteRecords records;
        try {
            records = log.tier().records();
        } catch (ApiException e) {
            if (!warned) {
                warned = true;
                LOG.error("Readers have to wait: {}", e.getMessage());
            }
            return ReadResult.failedInTime(e.error());
        }
        // Each slice opens a file. The first records of a response always get one.
        boolean fits = request.minOneBatch() || log.dir().disk().openLogs().hasFilesFor(false);
        RemoteRecords.Found found = records.read(
                new RemoteRecords.Query(
                        request.offset(),
                        fits ? request.maxBytes() : 0,
                        request.minOneBatch(),
                        request.mayBlock(),
                        consumer.format() < RecordBatch.MAGIC_V2),
                wake);
        return found == null
                ? null
                : ReadResult.records(log.highWatermark(), log.logStartOffset(), found.slice())
                        .withTransactions(
                                log.lastStableOffset(), consumer.readCommitted() ? found.aborted() : List.of());
    }
}
