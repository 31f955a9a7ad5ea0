package io.moldau.broker.log;

import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds acknowledgements in the batches themselves. An idempotent producer uses {@code acks=all} and awaits at most
 * five batches of a partition, so it sends a sixth only when the first has succeeded. Stateless.
 */
final class ProducerWindows {
    private static final int MAX_IN_FLIGHT = 5;

    /** Bounds the time on the loop. */
    private static final int MAX_BATCHES = 10_000;

    private record Producer(long id, short epoch) {}

    private ProducerWindows() {}

    /** Whether one producer has more batches from {@code offset} on than it can await. Damage ends the search. */
    static boolean isExceeded(SegmentList segments, BatchCursor cursor, long offset) throws IOException {
        // Distinct sequences, because those of markers and of a coordinator's batches do not advance.
        Map<Producer, Set<Integer>> sequences = new HashMap<>();
        int left = MAX_BATCHES;
        try {
            for (int i = segments.floor(offset); i < segments.size() && left > 0; i++) {
                long from = Math.max(offset, segments.get(i).baseOffset());
                for (boolean has = segments.get(i).seek(cursor, from); has && left > 0; has = cursor.next()) {
                    left--;
                    RecordBatch batch = cursor.batch();
                    if (!batch.isLegacy() && batch.hasProducerId() && batch.baseSequence() >= 0) {
                        Set<Integer> sent = sequences.computeIfAbsent(
                                new Producer(batch.producerId(), batch.producerEpoch()), first -> new HashSet<>());
                        if (sent.add(batch.baseSequence()) && sent.size() > MAX_IN_FLIGHT) {
                            return true;
                        }
                    }
                }
            }
            return false;
        } catch (CorruptSegmentException e) {
            return false;
        }
    }
}
