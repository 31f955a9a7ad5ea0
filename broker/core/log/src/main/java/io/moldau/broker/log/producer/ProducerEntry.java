package io.moldau.broker.log.producer;

import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.Sequences;
import java.util.ArrayList;
import java.util.List;

/**
 * One producer of one partition: its epoch and the last five batches of that epoch, in a ring of plain arrays. A
 * producer may have five batches in flight.
 */
final class ProducerEntry {
    static final int WINDOW = 5;
    static final long NO_OFFSET = -1;

    /** Half of all sequence numbers: they wrap around, so a larger distance is ambiguous. */
    private static final long MAX_CONTIGUOUS_SEQUENCES = 1L << 30;

    private final long producerId;
    private short epoch = RecordBatch.NO_PRODUCER_EPOCH;
    private int coordinatorEpoch = -1;
    private long lastTimestamp = RecordBatch.NO_TIMESTAMP;

    /** Whether a batch or marker was added since the last call of {@link #isIdleFor}. */
    private boolean active = true;

    private long idleSinceMs;

    /** First offset of the open transaction, or {@link #NO_OFFSET}. */
    private long txnFirstOffset = NO_OFFSET;

    /** Batches in the ring, at most {@link #WINDOW}. The newest is at {@code (next - 1) mod WINDOW}. */
    private int count;

    /**
     * How many sequence numbers, up to the newest, are in the log without a gap. The count starts with the first batch
     * of this entry: a partition accepts any sequence number from a producer that it does not know.
     */
    private long contiguousSequences;

    private int next;
    private final int[] lastSequences = new int[WINDOW];
    private final int[] offsetDeltas = new int[WINDOW];
    private final long[] lastOffsets = new long[WINDOW];
    private final long[] timestamps = new long[WINDOW];

    ProducerEntry(long producerId) {
        this.producerId = producerId;
    }

    long producerId() {
        return producerId;
    }

    short epoch() {
        return epoch;
    }

    long lastTimestamp() {
        return lastTimestamp;
    }

    /** Whether nothing was added for this long. The time counts from the first call after the last batch or marker. */
    boolean isIdleFor(long durationMs, long nowMs) {
        if (active) {
            active = false;
            idleSinceMs = nowMs;
        }
        return nowMs - idleSinceMs >= durationMs;
    }

    int coordinatorEpoch() {
        return coordinatorEpoch;
    }

    long txnFirstOffset() {
        return txnFirstOffset;
    }

    int lastSequence() {
        return count == 0 ? RecordBatch.NO_SEQUENCE : lastSequences[newest()];
    }

    ActiveProducer describe() {
        return new ActiveProducer(
                producerId,
                epoch,
                lastSequence(),
                lastOffset(),
                count == 0 ? 0 : offsetDeltas[newest()],
                lastTimestamp,
                coordinatorEpoch,
                txnFirstOffset);
    }

    /** The last offset of the newest batch, or {@link #NO_OFFSET}. */
    long lastOffset() {
        return count == 0 ? NO_OFFSET : lastOffsets[newest()];
    }

    /**
     * A batch of the window, as in a snapshot.
     *
     * @param offsetDelta from its first offset to its last
     */
    record Batch(int lastSequence, long lastOffset, int offsetDelta, long timestamp) {

        static Batch none(long timestamp) {
            return new Batch(RecordBatch.NO_SEQUENCE, NO_OFFSET, 0, timestamp);
        }
    }

    /** The batches of the window, oldest first; if there are none, {@link Batch#none}. */
    List<Batch> window() {
        if (count == 0) {
            return List.of(Batch.none(lastTimestamp));
        }
        List<Batch> window = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int slot = (next + WINDOW - count + i) % WINDOW;
            window.add(new Batch(lastSequences[slot], lastOffsets[slot], offsetDeltas[slot], timestamps[slot]));
        }
        return window;
    }

    /** The slot of the batch with exactly these sequence numbers, or -1. */
    int slotOf(int baseSequence, int lastSequence) {
        for (int i = 0; i < count; i++) {
            if (lastSequences[i] == lastSequence && Sequences.minus(lastSequence, offsetDeltas[i]) == baseSequence) {
                return i;
            }
        }
        return -1;
    }

    DuplicateBatch appended(int slot) {
        return new DuplicateBatch(lastOffsets[slot] - offsetDeltas[slot], lastOffsets[slot], timestamps[slot]);
    }

    /**
     * Whether a batch with these sequence numbers is certainly in the log, at offsets that are no longer known: before
     * the window, without a gap in between.
     */
    boolean isBeforeWindow(int baseSequence, int lastSequence) {
        return count == WINDOW
                && Sequences.minus(lastSequence(), baseSequence) < contiguousSequences
                && Sequences.minus(lastSequence(), lastSequence) > Sequences.minus(lastSequence(), oldestSequence());
    }

    /** The position of a batch before the window: all that is known is that it ends before the window begins. */
    DuplicateBatch appendedBeforeWindow() {
        int oldest = next;
        return new DuplicateBatch(NO_OFFSET, lastOffsets[oldest] - offsetDeltas[oldest] - 1, RecordBatch.NO_TIMESTAMP);
    }

    private int oldestSequence() {
        return Sequences.minus(lastSequences[next], offsetDeltas[next]);
    }

    /** Adds a batch that is in the log now. A new epoch removes the batches of the old one. */
    void add(short batchEpoch, int lastSequence, long lastOffset, int offsetDelta, long timestamp) {
        useEpoch(batchEpoch);
        boolean follows = count > 0 && Sequences.minus(lastSequence, offsetDelta) == Sequences.plus(lastSequence(), 1);
        contiguousSequences = Math.min(MAX_CONTIGUOUS_SEQUENCES, (follows ? contiguousSequences : 0) + offsetDelta + 1);
        lastSequences[next] = lastSequence;
        lastOffsets[next] = lastOffset;
        offsetDeltas[next] = offsetDelta;
        timestamps[next] = timestamp;
        next = (next + 1) % WINDOW;
        count = Math.min(count + 1, WINDOW);
        lastTimestamp = timestamp;
        active = true;
    }

    void useEpoch(short newEpoch) {
        if (newEpoch != epoch) {
            epoch = newEpoch;
            count = 0;
            next = 0;
        }
    }

    boolean isInTransaction() {
        return txnFirstOffset != NO_OFFSET;
    }

    /** A transactional batch opens a transaction where none is open. */
    void openTransaction(long firstOffset) {
        txnFirstOffset = firstOffset;
    }

    /** A marker closes the transaction. */
    void closeTransaction(short markerEpoch, int markerCoordinatorEpoch, long timestamp) {
        useEpoch(markerEpoch);
        coordinatorEpoch = markerCoordinatorEpoch;
        txnFirstOffset = NO_OFFSET;
        lastTimestamp = timestamp;
        active = true;
    }

    /** Restores the snapshot fields that do not describe a batch. */
    void restore(short newEpoch, long timestamp, int newCoordinatorEpoch, long newTxnFirstOffset) {
        epoch = newEpoch;
        lastTimestamp = timestamp;
        coordinatorEpoch = newCoordinatorEpoch;
        txnFirstOffset = newTxnFirstOffset;
    }

    private int newest() {
        return (next + WINDOW - 1) % WINDOW;
    }

    long idleSinceMs() {
        return idleSinceMs;
    }

    void restartIdleTime() {
        active = true;
    }

    /** Only without an open transaction. */
    void pack(Packer out) {
        out.put(coordinatorEpoch);
        out.put(lastTimestamp);
        out.put(active);
        out.put(idleSinceMs);
        out.put(contiguousSequences);
        out.put(count);
        out.put(next);
        out.put(epoch);
        for (int i = 0; i < count; i++) {
            out.put(lastSequences[i]);
            out.put(offsetDeltas[i]);
            out.put(lastOffsets[i]);
            out.put(timestamps[i]);
        }
    }

    void unpack(Unpacker in) {
        coordinatorEpoch = in.nextInt();
        lastTimestamp = in.nextLong();
        active = in.nextFlag();
        idleSinceMs = in.nextLong();
        contiguousSequences = in.nextLong();
        count = in.nextInt();
        next = in.nextInt();
        epoch = (short) in.nextInt();
        for (int i = 0; i < count; i++) {
            lastSequences[i] = in.nextInt();
            offsetDeltas[i] = in.nextInt();
            lastOffsets[i] = in.nextLong();
            timestamps[i] = in.nextLong();
        }
    }
}
