package io.moldau.broker.tier.restore;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Finds out how the transactions have ended whose records the bucket has without their markers. */
public final class LostMarkers {
    private LostMarkers() {}

    /**
     * The batches that end the transactions which are open at the end of a manifest's segments; on the bucket's loop.
     *
     * @param snapshot the producers at that end; a damaged one shows no transaction
     */
    public static CompletableFuture<byte[]> batchesAfter(
            Manifest manifest, byte[] snapshot, RemotePartition objects, long timestampMs) {
        int epoch = manifest.epochs().stream().mapToInt(EpochStart::epoch).max().orElse(-1);
        // These segments do not show the outcome of a transaction without a record in them.
        List<ActiveProducer> open = openIn(ByteBuffer.wrap(snapshot)).stream()
                .filter(each -> each.lastOffset() >= manifest.startOffset())
                .toList();
        return of(open, objects, manifest).thenApply(markers -> {
            var all = new ByteArrayOutputStream();
            long offset = manifest.endOffset();
            for (TransactionMarker end : markers) {
                RecordBatch batch = new RecordBatch()
                        .wrap(end.marker().toBatch(end.producerId(), end.producerEpoch(), timestampMs), 0);
                batch.setBaseOffset(offset++);
                batch.setPartitionLeaderEpoch(epoch);
                byte[] bytes = new byte[batch.sizeInBytes()];
                batch.buffer().get(0, bytes);
                all.writeBytes(bytes);
            }
            return all.toByteArray();
        });
    }

    /** The producers of a snapshot that have an open transaction; none if it is damaged. */
    static List<ActiveProducer> openIn(ByteBuffer snapshot) {
        var producers = new ProducerStates(Integer.MAX_VALUE);
        try {
            producers.restore(snapshot.duplicate());
        } catch (CorruptSnapshotException e) {
            return List.of();
        }
        return producers.describe().stream()
                .filter(each -> each.txnFirstOffset() >= 0)
                .toList();
    }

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
