package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.fetch.PartitionEvent;
import io.moldau.protocol.record.RecordReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Fetched records that no poll has returned yet, in the order of their arrival. Drops those that a seek or a revocation
 * has made stale. User's thread only.
 */
final class FetchBuffer<K, V> {

    private final ConsumerConfig config;
    private final Assignment assignment;
    private final ConsumerMetrics metrics;
    private final Deserializer<? extends K> keys;
    private final Deserializer<? extends V> values;
    private final Consumer<PartitionEvent.Fetched> onReleased;
    private final RecordReader reader;
    private final Deque<CompletedFetch<K, V>> fetches = new ArrayDeque<>();

    /** Errors and truncations that take effect once their partition's buffered records are returned. */
    private final List<PartitionEvent> stops = new ArrayList<>();

    /** The bytes that the current poll may still return. */
    private long bytesLeft;

    /** @param onReleased receives each fetch after its buffer was released */
    FetchBuffer(
            ConsumerConfig config,
            Assignment assignment,
            ConsumerMetrics metrics,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            Consumer<PartitionEvent.Fetched> onReleased) {
        this.config = config;
        this.assignment = assignment;
        this.metrics = metrics;
        this.keys = keys;
        this.values = values;
        this.onReleased = onReleased;
        this.reader = new RecordReader(config.maxDecompressedBytes());
    }

    void accept(PartitionEvent event) {
        PartitionPosition position = assignment.current(event);
        if (event instanceof PartitionEvent.Fetched fetched) {
            if (position == null) {
                fetched.records().release();
                onReleased.accept(fetched);
            } else {
                fetches.add(new CompletedFetch<>(
                        fetched, keys, values, reader, config.checkCrcs(), config.readCommitted()));
            }
        } else if (position == null) {
            return;
        } else if (event instanceof PartitionEvent.Positioned positioned) {
            position.advance(positioned.offset(), PartitionPosition.NO_EPOCH);
        } else if (event instanceof PartitionEvent.NothingCommitted) {
            assignment.reset(
                    position, Reason.NO_POSITION, "the group has committed no offset, and auto.offset.reset is none");
        } else {
            stops.add(event);
            stopDrained();
        }
    }

    /** Applies the pending errors and truncations of partitions without buffered records. */
    private void stopDrained() {
        for (Iterator<PartitionEvent> all = stops.iterator(); all.hasNext(); ) {
            PartitionEvent stopped = all.next();
            PartitionPosition position = assignment.current(stopped);
            if (position == null || position.failure() != null) {
                all.remove();
            } else if (fetches.stream().noneMatch(fetch -> assignment.current(fetch.fetched()) == position)) {
                all.remove();
                stop(position, stopped);
            }
        }
    }

    private void stop(PartitionPosition position, PartitionEvent event) {
        if (event instanceof PartitionEvent.Truncated truncated) {
            assignment.onTruncation(position, truncated.offset());
        } else if (event instanceof PartitionEvent.Stopped stopped) {
            stop(position, stopped);
        }
    }

    private void stop(PartitionPosition position, PartitionEvent.Stopped stopped) {
        switch (stopped.error()) {
            case OFFSET_OUT_OF_RANGE -> assignment.reset(position, Reason.OFFSET_OUT_OF_RANGE, stopped.message());
            case CORRUPT_MESSAGE -> fail(position, Reason.CORRUPT, stopped);
            default -> fail(position, Reason.REFUSED, stopped);
        }
    }

    private static void fail(PartitionPosition position, Reason reason, PartitionEvent.Stopped stopped) {
        position.becomeFailed(new ConsumeException(reason, position.name(), stopped.message()));
    }

    /**
     * Returns at most {@code max} records, and stops when their size reaches {@code fetch.max.bytes}: small
     * batches may decompress to large ones.
     *
     * @throws ConsumeException if a partition has failed and no record comes before the failure, once for each failure;
     * or if every partition has failed
     */
    List<ConsumerRecord<K, V>> take(int max) {
        throwNewFailure();
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        bytesLeft = config.fetchMaxBytes();
        Iterator<CompletedFetch<K, V>> all = fetches.iterator();
        while (all.hasNext() && hasRoom(records, max)) {
            CompletedFetch<K, V> fetch = all.next();
            PartitionPosition position = assignment.current(fetch.fetched());
            if (position == null
                    || position.failure() != null
                    || (position.isReadable() && drain(fetch, position, records, max))) {
                metrics.recordFetch(fetch.fetched().partition(), fetch.fetched().bytes(), fetch.returned());
                all.remove();
                fetch.release();
                onReleased.accept(fetch.fetched());
            }
        }
        stopDrained();
        if (records.isEmpty()) {
            throwNewFailure();
            throwIfAllFailed();
        }
        return records;
    }

    private boolean hasRoom(List<?> records, int max) {
        return records.isEmpty() || (records.size() < max && bytesLeft > 0);
    }

    /** Moves records from a fetch to {@code records}; returns whether the fetch is exhausted. */
    private boolean drain(
            CompletedFetch<K, V> fetch, PartitionPosition position, List<ConsumerRecord<K, V>> records, int max) {
        try {
            while (hasRoom(records, max)) {
                ConsumerRecord<K, V> record = fetch.next();
                position.advance(fetch.position(), fetch.leaderEpoch());
                if (record == null) {
                    return true;
                }
                records.add(record);
                bytesLeft -= fetch.recordBytes();
            }
            return false;
        } catch (ConsumeException e) {
            position.advance(fetch.position(), fetch.leaderEpoch());
            assignment.fail(position, e);
            return true;
        } finally {
            metrics.updatePosition(position);
        }
    }

    private void throwNewFailure() {
        for (PartitionPosition position : assignment.positions()) {
            ConsumeException failure = position.takeNewFailure();
            if (failure != null) {
                throw failure;
            }
        }
    }

    private void throwIfAllFailed() {
        ConsumeException last = null;
        for (PartitionPosition position : assignment.positions()) {
            last = position.failure();
            if (last == null) {
                return;
            }
        }
        if (last != null) {
            throw last;
        }
    }

    void close() {
        fetches.forEach(CompletedFetch::release);
        fetches.clear();
        reader.close();
    }
}
