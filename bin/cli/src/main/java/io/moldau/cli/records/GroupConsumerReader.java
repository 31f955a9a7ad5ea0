package io.moldau.cli.records;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.ConsumeException;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.RebalanceListener;
import io.moldau.consumer.WakeupException;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.records.ConsumerReader;
import io.moldau.report.records.RecordReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A {@link GroupReader} that uses Moldau's consumer. It commits where it starts in each partition: without an offset, the
 * next member would start at the end of that time, and skip what lies between.
 */
public final class GroupConsumerReader implements GroupReader {

    /** How long closing waits for the positions of partitions that may have no leader. */
    private static final Duration LAST_POSITIONS_TIMEOUT = Duration.ofSeconds(10);

    /**
     * In the consumer protocol a member often begins without partitions, and gets them when their owners have heard of it:
     * after up to two heartbeats of 5 s.
     */
    private static final Duration FIRST_PARTITIONS_TIMEOUT = Duration.ofSeconds(12);

    private final Consumer<byte[], byte[]> consumer;
    private final Duration timeout;

    /** Whether this member has received an assignment, even an empty one. */
    private boolean assigned;

    /** How long after the last assignment a member without partitions may still get some. */
    private final Duration patience;

    private long assignedAtNs;

    /** The log end offsets of the partitions when they were assigned; null until they have been looked up. */
    private @Nullable Map<TopicPartition, Long> ends;

    /** The assigned partitions whose start is not known yet; no poll has returned a record of them. */
    private final Set<TopicPartition> unstarted = new HashSet<>();

    /** The starts that are not committed yet. */
    private final Map<TopicPartition, OffsetAndMetadata> starts = new HashMap<>();

    private GroupConsumerReader(Consumer<byte[], byte[]> consumer, Duration timeout, Duration patience) {
        this.patience = patience;
        this.consumer = consumer;
        this.timeout = timeout;
    }

    /** Opens a consumer with these properties. */
    public static GroupReader open(Map<String, String> properties) {
        ConsumerConfig config = ConsumerConfig.of(properties);
        boolean incremental =
                config.group() != null && config.group().protocol() == ConsumerGroupConfig.Protocol.CONSUMER;
        return new GroupConsumerReader(
                ConsumerReader.consumer(config),
                Duration.ofMillis(config.apiTimeoutMs()),
                incremental ? FIRST_PARTITIONS_TIMEOUT : Duration.ZERO);
    }

    @Override
    public void subscribe(List<String> topics) {
        consumer.subscribe(topics, new Listener());
    }

    @Override
    public void subscribe(Pattern topics) {
        consumer.subscribe(topics, new Listener());
    }

    private final class Listener implements RebalanceListener {
        @Override
        public void onPartitionsAssigned(Set<TopicPartition> partitions) {
            assigned = true;
            assignedAtNs = System.nanoTime();
            ends = null;
            unstarted.addAll(partitions);
        }

        @Override
        public void onPartitionsRevoked(Set<TopicPartition> partitions) {
            assigned = false;
            unstarted.removeAll(partitions);
            starts.keySet().removeAll(partitions);
        }
    }

    @Override
    public List<RecordReader.Incoming> poll(Duration pollTimeout) {
        List<RecordReader.Incoming> records;
        try {
            records = consumer.poll(pollTimeout).stream()
                    .map(ConsumerReader::incoming)
                    .toList();
        } catch (WakeupException e) {
            return List.of();
        }
        for (int i = 0; i < records.size() && !unstarted.isEmpty(); i++) {
            RecordReader.Incoming record = records.get(i);
            TopicPartition partition = new TopicPartition(record.topic(), record.partition());
            if (unstarted.remove(partition)) {
                starts.put(partition, OffsetAndMetadata.at(record.offset()));
            }
        }
        commitStarts(Duration.ZERO);
        return records;
    }

    /** @param wait how long to wait for all positions that are not known yet */
    private void commitStarts(Duration wait) {
        if (unstarted.isEmpty() && starts.isEmpty()) {
            return;
        }
        unstarted.retainAll(consumer.assignment());
        starts.keySet().retainAll(consumer.assignment());
        long deadlineNs = System.nanoTime() + wait.toNanos();
        for (TopicPartition partition : List.copyOf(unstarted)) {
            Duration left = Duration.ofNanos(Math.max(0, deadlineNs - System.nanoTime()));
            try {
                starts.put(partition, OffsetAndMetadata.at(uninterrupted(() -> consumer.position(partition, left))));
                unstarted.remove(partition);
            } catch (ConsumeException e) {
                // A later call asks again; a poll reports what is more than a delay.
            }
        }
        if (!starts.isEmpty()) {
            commit(Map.copyOf(starts));
        }
    }

    @Override
    public boolean isAtEnd() {
        if (!assigned || (consumer.assignment().isEmpty() && System.nanoTime() - assignedAtNs < patience.toNanos())) {
            return false;
        }
        return uninterrupted(() -> {
            if (ends == null) {
                ends = consumer.endOffsets(consumer.assignment(), timeout);
            }
            return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey(), timeout) >= end.getValue());
        });
    }

    @Override
    public void commit(List<RecordReader.Incoming> done) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (RecordReader.Incoming record : done) {
            offsets.put(
                    new TopicPartition(record.topic(), record.partition()), OffsetAndMetadata.at(record.offset() + 1));
        }
        commit(offsets);
    }

    private void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        try {
            uninterrupted(() -> {
                consumer.commitSync(offsets, timeout);
                return offsets;
            });
            starts.keySet().removeAll(offsets.keySet());
        } catch (ConsumeException e) {
            // The group is rebalancing: the next owners of the partitions start from the previous commit and print
            // these records again.
            if (e.reason() != Reason.REBALANCING && e.reason() != Reason.NOT_A_MEMBER) {
                throw e;
            }
        }
    }

    @Override
    public void wakeup() {
        consumer.wakeup();
    }

    /**
     * Repeats a call that a wake-up has interrupted: wake-ups are meant for polls, and printed records must be
     * committed.
     */
    static <T> T uninterrupted(Supplier<T> call) {
        while (true) {
            try {
                return call.get();
            } catch (WakeupException e) {
                // Each wake-up interrupts one call only.
            }
        }
    }

    @Override
    public void close() {
        try (consumer) {
            commitStarts(LAST_POSITIONS_TIMEOUT);
        }
    }
}
