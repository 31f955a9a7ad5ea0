package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.share.ShareEvent;
import io.moldau.protocol.record.RecordReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The acquired records that no poll has returned yet. User's thread only. */
final class ShareBuffer<K, V> {
    private final ConsumerConfig config;
    private final Deserializer<? extends K> keys;
    private final Deserializer<? extends V> values;
    private final UnsentAcknowledgements unsent;
    private final RecordReader reader;
    private final Queue<AcquiredFetch> fetches = new ArrayDeque<>();
    private long consumed;

    /** The failure behind the records of the last poll, which the next one throws. */
    private @Nullable ConsumeException failure;

    ShareBuffer(
            ConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            UnsentAcknowledgements unsent) {
        this.config = config;
        this.keys = keys;
        this.values = values;
        this.unsent = unsent;
        this.reader = new RecordReader(config.maxDecompressedBytes());
    }

    void add(ShareEvent.Acquired acquired) {
        fetches.add(new AcquiredFetch(acquired, reader, config.checkCrcs(), unsent));
    }

    /** Finishes with a response whose records the end of its session releases. */
    void drop(ShareEvent.Acquired acquired) {
        acquired.batches().release();
        consumed++;
    }

    /** How many of the added responses are finished. */
    long consumed() {
        return consumed;
    }

    /** The next records, except those whose locks have ended meanwhile: another member may have them. */
    List<ShareRecord<K, V>> take(long nowMs) {
        List<ShareRecord<K, V>> records = new ArrayList<>();
        long bytes = 0;
        while (failure == null
                && !fetches.isEmpty()
                && records.size() < config.maxPollRecords()
                && (records.isEmpty() || bytes < config.fetchMaxBytes())) {
            AcquiredFetch fetch = fetches.element();
            try {
                ShareRecord<K, V> record = fetch.lease().isOver(nowMs) ? null : fetch.<K, V>next(keys, values);
                if (record == null) {
                    finishFirst();
                } else {
                    records.add(record);
                    bytes += fetch.recordBytes();
                }
            } catch (ConsumeException e) {
                failure = e;
            } catch (Throwable e) {
                // Such as an Error of a deserializer or a codec. Reading on would take the failed records for gaps.
                records.forEach(
                        lost -> unsent.add(lost.lease(), lost.offset(), lost.offset(), AcknowledgeType.RELEASE.id()));
                fetch.releaseRest();
                finishFirst();
                throw e;
            }
        }
        ConsumeException thrown = failure;
        if (records.isEmpty() && thrown != null) {
            failure = null;
            throw thrown;
        }
        return records;
    }

    /** Releases all records to the group. */
    void releaseAll() {
        failure = null;
        while (!fetches.isEmpty()) {
            fetches.element().releaseRest();
            finishFirst();
        }
    }

    private void finishFirst() {
        fetches.remove().close();
        consumed++;
    }

    void close() {
        releaseAll();
        reader.close();
    }
}
