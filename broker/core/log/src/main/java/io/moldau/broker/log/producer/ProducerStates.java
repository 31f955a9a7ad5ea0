package io.moldau.broker.log.producer;

import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of one partition, and their transactions. Owned by the partition's log.
 *
 * <p>Bounded: beyond {@code maxProducers}, the producer that has been idle longest is evicted. That is safe, as the
 * partition accepts any sequence number from a producer that it does not know. A producer in a transaction stays:
 * readers need the transaction's first offset.
 */
public final class ProducerStates {
    private final int maxProducers;

    /** By producer id, in the order of their last batches. */
    private final Map<Long, ProducerEntry> producers = new LinkedHashMap<>(2, 0.75f, true);

    private final OpenTransactions transactions = new OpenTransactions();

    public ProducerStates(int maxProducers) {
        this.maxProducers = maxProducers;
    }

    public int size() {
        return producers.size();
    }

    /**
     * Checks a batch that a client sent.
     *
     * @return null if it is the producer's next batch; the position of the first append if it is a retry of one of the
     *     last five batches; or a bound on the position if it is an older retry that is certainly in the log
     * @throws ApiException INVALID_PRODUCER_EPOCH for an old epoch; OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, for an
     *     older retry that is unknown, and for a new epoch that does not start at 0; INVALID_TXN_STATE for a batch
     *     outside of the producer's open transaction
     */
    public @Nullable DuplicateBatch check(RecordBatch batch) {
        ProducerEntry entry = batch.hasProducerId() ? producers.get(batch.producerId()) : null;
        if (entry == null) {
            return null;
        }
        short epoch = batch.producerEpoch();
        if (epoch == entry.epoch()) {
            int slot = entry.slotOf(batch.baseSequence(), batch.lastSequence());
            if (slot >= 0) {
                return entry.appended(slot);
            }
            if (entry.isBeforeWindow(batch.baseSequence(), batch.lastSequence())) {
                return entry.appendedBeforeWindow();
            }
        }
        checkEpoch(entry, epoch);
        checkSequence(entry, batch);
        if (entry.isInTransaction() && !batch.isTransactional()) {
            throw new ApiException(
                    ErrorCode.INVALID_TXN_STATE,
                    "producer " + batch.producerId() + " is in a transaction, and this batch is not");
        }
        return null;
    }

    /**
     * Checks a batch that a coordinator writes for a transactional producer: the offsets of a group, which have no
     * sequence number, or a marker.
     *
     * @param marker null for offsets
     * @throws ApiException INVALID_PRODUCER_EPOCH for an old epoch, TRANSACTION_COORDINATOR_FENCED for the marker of an
     *     old transaction coordinator
     */
    public void checkCoordinated(RecordBatch batch, @Nullable ControlRecord marker) {
        ProducerEntry entry = producers.get(batch.producerId());
        if (entry == null) {
            return;
        }
        checkEpoch(entry, batch.producerEpoch());
        if (marker != null && marker.coordinatorEpoch() < entry.coordinatorEpoch()) {
            throw new ApiException(
                    ErrorCode.TRANSACTION_COORDINATOR_FENCED,
                    "a marker for producer " + batch.producerId() + " has coordinator epoch "
                            + marker.coordinatorEpoch() + ", the last one had " + entry.coordinatorEpoch());
        }
    }

    private static void checkEpoch(ProducerEntry entry, short epoch) {
        if (epoch < entry.epoch()) {
            throw new ApiException(
                    ErrorCode.INVALID_PRODUCER_EPOCH,
                    "producer " + entry.producerId() + " has sent epoch " + epoch + ", the current one is "
                            + entry.epoch());
        }
    }

    private static void checkSequence(ProducerEntry entry, RecordBatch batch) {
        int sequence = batch.baseSequence();
        boolean newEpoch = batch.producerEpoch() != entry.epoch();
        int last = newEpoch ? RecordBatch.NO_SEQUENCE : entry.lastSequence();
        boolean follows = last == RecordBatch.NO_SEQUENCE
                ? sequence == 0
                : sequence == (last == Integer.MAX_VALUE ? 0 : last + 1);
        if (!follows) {
            throw new ApiException(
                    ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    "producer " + batch.producerId() + ", epoch " + batch.producerEpoch() + ": sequence " + sequence
                            + (newEpoch ? " starts a new epoch" : " does not follow " + last));
        }
    }

    /**
     * Applies a batch that is in the log: appended by the leader or a follower, or read at startup.
     *
     * @param batch a control batch must be whole in its buffer; for other batches the header suffices
     * @return the transaction that the batch aborts, or null
     */
    public @Nullable AbortedTransaction appended(RecordBatch batch) {
        if (!batch.hasProducerId()) {
            return null;
        }
        if (batch.isControl()) {
            ControlRecord marker = ControlRecord.of(batch);
            return marker == null ? null : completeTransaction(entryOf(batch.producerId()), batch, marker);
        }
        ProducerEntry entry = entryOf(batch.producerId());
        entry.add(
                batch.producerEpoch(),
                batch.lastSequence(),
                batch.lastOffset(),
                batch.lastOffsetDelta(),
                batch.maxTimestamp());
        if (batch.isTransactional() && !entry.isInTransaction()) {
            entry.openTransaction(batch.baseOffset());
            transactions.begin(batch.baseOffset());
        }
        return null;
    }

    private @Nullable AbortedTransaction completeTransaction(
            ProducerEntry entry, RecordBatch batch, ControlRecord marker) {
        long firstOffset = entry.txnFirstOffset();
        entry.closeTransaction(batch.producerEpoch(), marker.coordinatorEpoch(), batch.maxTimestamp());
        if (firstOffset == ProducerEntry.NO_OFFSET) {
            return null;
        }
        long markerOffset = batch.baseOffset();
        long lastStableOffset = transactions.end(firstOffset, markerOffset);
        return marker.type() == ControlRecord.Type.ABORT
                ? new AbortedTransaction(entry.producerId(), firstOffset, markerOffset, lastStableOffset)
                : null;
    }

    private ProducerEntry entryOf(long producerId) {
        ProducerEntry entry = producers.get(producerId);
        if (entry == null) {
            entry = new ProducerEntry(producerId);
            put(entry);
        }
        return entry;
    }

    public boolean knows(long producerId) {
        return producers.containsKey(producerId);
    }

    /** Whether the producer has records of this epoch here in a transaction that no marker has ended. */
    public boolean isInTransaction(long producerId, short epoch) {
        ProducerEntry entry = producers.get(producerId);
        return entry != null && entry.isInTransaction() && entry.epoch() == epoch;
    }

    /**
     * The first offset of a transaction that is undecided, or whose marker is not below the high watermark and may be
     * lost.
     *
     * @return {@code MAX_VALUE} if there is none
     */
    public long firstUnstableOffset(long highWatermark) {
        return transactions.firstUnstableOffset(highWatermark);
    }

    /** All producers; a copy. */
    public List<ActiveProducer> describe() {
        return producers.values().stream().map(ProducerEntry::describe).toList();
    }

    /**
     * The earliest last write among the producers with an open transaction; {@link Long#MAX_VALUE} without open
     * transactions. In ms, by the timestamps of records.
     */
    public long openSinceMs() {
        long oldestMs = Long.MAX_VALUE;
        if (transactions.undecidedCount() > 0) {
            for (ProducerEntry entry : producers.values()) {
                oldestMs = entry.isInTransaction() ? Math.min(oldestMs, entry.lastTimestamp()) : oldestMs;
            }
        }
        return oldestMs;
    }

    /** The last batch of each producer, by producer id; a copy. */
    public Map<Long, LastBatch> lastBatches() {
        var batches = new HashMap<Long, LastBatch>();
        producers.forEach((id, entry) -> batches.put(id, new LastBatch(entry.lastOffset(), entry.epoch())));
        return batches;
    }

    /**
     * Forgets the producers that were idle for this long and have no open transaction. The arrival of their batches
     * counts, not the timestamps of their records. Call it periodically: the idle time starts with the first call after
     * the last batch.
     *
     * @param nowMs on the monotonic clock
     */
    public void expire(long nowMs, long expirationMs) {
        for (Iterator<ProducerEntry> all = producers.values().iterator(); all.hasNext(); ) {
            ProducerEntry entry = all.next();
            if (entry.isIdleFor(expirationMs, nowMs) && !entry.isInTransaction()) {
                all.remove();
            }
        }
    }

    /** Forgets all producers. */
    public void clear() {
        producers.clear();
        transactions.clear();
    }

    /** Replaces all producers by those of a snapshot. */
    public void restore(ByteBuffer snapshot) throws CorruptSnapshotException {
        Collection<ProducerEntry> entries = ProducerSnapshot.read(snapshot);
        clear();
        for (ProducerEntry entry : entries) {
            if (entry.isInTransaction()) {
                transactions.begin(entry.txnFirstOffset());
            }
            put(entry);
        }
    }

    /** All producers, in Kafka's snapshot format. */
    public ByteBuffer snapshot() {
        return ProducerSnapshot.write(producers.values());
    }

    private void put(ProducerEntry entry) {
        producers.put(entry.producerId(), entry);
        if (producers.size() > maxProducers && transactions.undecidedCount() < maxProducers) {
            producers.values().stream()
                    .filter(each -> !each.isInTransaction())
                    .findFirst()
                    .ifPresent(oldest -> producers.remove(oldest.producerId()));
        }
    }

    /** Since when the producer that expires first is idle, on the monotonic clock; valid after {@link #expire}. */
    public OptionalLong idleSinceMs() {
        return producers.values().stream().mapToLong(ProducerEntry::idleSinceMs).min();
    }

    /** Forgets the idle times, which another process has measured on its own clock. */
    public void restartIdleTimes() {
        producers.values().forEach(ProducerEntry::restartIdleTime);
    }

    /** Unlike a snapshot, this keeps the idle times. Only while all transactions are decided and replicated. */
    public void pack(Packer out) {
        out.putAll(producers.values(), entry -> {
            out.put(entry.producerId());
            entry.pack(out);
        });
    }

    public void unpack(Unpacker in) {
        for (int left = in.nextInt(); left > 0; left--) {
            entryOf(in.nextLong()).unpack(in);
        }
    }
}
