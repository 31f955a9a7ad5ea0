package io.moldau.broker.tier.restore;

import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.protocol.record.ControlRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds out how the transactions have ended whose records the bucket has without their markers. */
final class LostMarkers {
    private LostMarkers() {}

    /** A marker for the open transaction of each producer; on the bucket's loop. */
    static CompletableFuture<List<TransactionMarker>> of(
            List<ActiveProducer> producers, RemotePartition objects, Manifest manifest) {
        Map<String, CompletableFuture<List<AbortedTransaction>>> indexes = new HashMap<>();
        // The index of a segment has every aborted transaction with a record there.
        return Steps.each(
                producers,
                producer -> objects.segmentAt(manifest, Math.min(producer.lastOffset(), manifest.endOffset() - 1))
                        .thenCompose(segment -> segment == null
                                ? CompletableFuture.completedFuture(List.<AbortedTransaction>of())
                                : indexes.computeIfAbsent(segment.name(), name -> objects.abortedIn(segment)))
                        .thenApply(aborted -> marker(producer, aborted)));
    }

    private static TransactionMarker marker(ActiveProducer producer, List<AbortedTransaction> aborted) {
        boolean isAborted = aborted.stream()
                .anyMatch(each -> each.producerId() == producer.producerId()
                        && each.firstOffset() <= producer.lastOffset()
                        && each.lastOffset() > producer.lastOffset());
        ControlRecord.Type type = isAborted ? ControlRecord.Type.ABORT : ControlRecord.Type.COMMIT;
        return new TransactionMarker(
                producer.producerId(),
                producer.epoch(),
                false,
                new ControlRecord(type, Math.max(0, producer.coordinatorEpoch())));
    }
}
