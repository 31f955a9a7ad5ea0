package io.moldau.broker.tier.restore;

import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.ControlRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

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
                                : indexes.computeIfAbsent(segment.name(), name -> aborted(objects, segment)))
                        .thenApply(aborted -> marker(producer, aborted)));
    }

    private static CompletableFuture<List<AbortedTransaction>> aborted(RemotePartition objects, RemoteSegment segment) {
        if (segment.aborted() == 0) {
            return CompletableFuture.completedFuture(List.of());
        }
        String key = objects.key(segment, SegmentFiles.TXN_INDEX);
        return objects.read(key).thenApply(bytes -> parse(key, bytes, segment.aborted()));
    }

    private static List<AbortedTransaction> parse(String key, byte[] bytes, int count) {
        int entryBytes = Short.BYTES + 4 * Long.BYTES;
        if (bytes.length != (long) count * entryBytes) {
            throw new UncheckedIOException(new IOException(key + " does not have " + count + " entries"));
        }
        ByteBuffer index = ByteBuffer.wrap(bytes);
        return IntStream.range(0, count)
                .map(entry -> entry * entryBytes + Short.BYTES)
                .mapToObj(at -> new AbortedTransaction(
                        index.getLong(at), index.getLong(at + 8), index.getLong(at + 16), index.getLong(at + 24)))
                .toList();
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
