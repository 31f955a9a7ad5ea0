package io.moldau.consumer;

import io.moldau.config.ConsumerConfig.OffsetReset;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.fetch.Fetcher;
import io.moldau.consumer.fetch.PartitionEvent;
import io.moldau.consumer.fetch.StartPosition;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The assigned partitions and their positions; passes every change on to the fetcher. A partition without a seek starts
 * at the next poll: where the group has committed, or else where {@code auto.offset.reset} says. User's thread only.
 */
final class Assignment {

    private static final Logger LOG = LoggerFactory.getLogger(Assignment.class);

    private final Loop loop;
    private final Fetcher fetcher;
    private final OffsetReset reset;
    private final @Nullable ConsumerGroup group;
    private final ConsumerMetrics metrics;
    private final Map<TopicPartition, PartitionPosition> positions = new LinkedHashMap<>();
    private int generations;

    /** Whether a partition has not been started. */
    private boolean unstarted;

    /** Begins without partitions; {@code group} is null without a {@code group.id}. */
    Assignment(Loop loop, Fetcher fetcher, OffsetReset reset, @Nullable ConsumerGroup group, ConsumerMetrics metrics) {
        this.loop = loop;
        this.fetcher = fetcher;
        this.reset = reset;
        this.group = group;
        this.metrics = metrics;
    }

    Set<TopicPartition> names() {
        return Ordered.copyOf(positions.keySet());
    }

    boolean isEmpty() {
        return positions.isEmpty();
    }

    Collection<PartitionPosition> positions() {
        return positions.values();
    }

    /** Reads exactly these partitions; those assigned before keep their positions. */
    void assign(Set<TopicPartition> names) {
        for (TopicPartition name : names()) {
            if (!names.contains(name)) {
                positions.remove(name);
                metrics.removePartition(name);
                loop.execute(() -> fetcher.stop(name));
            }
        }
        for (TopicPartition name : names) {
            if (!positions.containsKey(name)) {
                PartitionPosition position = new PartitionPosition(name);
                positions.put(name, position);
                metrics.addPartition(position);
                unstarted = true;
            }
        }
    }

    /** The position of an assigned partition. */
    PartitionPosition get(TopicPartition name) {
        PartitionPosition position = positions.get(name);
        if (position == null) {
            throw new IllegalStateException(name + " is not assigned");
        }
        return position;
    }

    /** The position that an event is about; null if a seek or a revocation has made the event stale. */
    @Nullable
    PartitionPosition current(PartitionEvent event) {
        PartitionPosition position = positions.get(event.partition());
        return position != null && position.generation() == event.generation() ? position : null;
    }

    /** Seeks to {@code start}, and restarts fetching there. */
    void start(TopicPartition name, StartPosition start) {
        PartitionPosition position = get(name);
        int generation = ++generations;
        boolean paused = position.isPaused();
        position.becomeStarted(generation, start);
        loop.execute(() -> fetcher.start(name, generation, start, paused, position.ends()));
    }

    /** Starts the newly assigned partitions that have had no seek. */
    void startUnpositioned() {
        if (!unstarted) {
            return;
        }
        unstarted = false;
        Map<TopicPartition, Integer> committed = new LinkedHashMap<>();
        for (PartitionPosition position : positions.values()) {
            if (position.isStarted()) {
                continue;
            }
            if (group == null) {
                reset(position, Reason.NO_POSITION, "no position, and auto.offset.reset is none");
            } else {
                start(position.name(), new StartPosition.Committed());
                committed.put(position.name(), position.generation());
            }
        }
        if (group != null && !committed.isEmpty()) {
            loop.execute(() -> fetcher.startCommitted(group, committed));
        }
    }

    /** Seeks where {@code auto.offset.reset} says; if that is none, the partition fails. */
    void reset(PartitionPosition position, Reason reason, String message) {
        switch (reset) {
            case EARLIEST -> start(position.name(), StartPosition.EARLIEST);
            case LATEST -> start(position.name(), StartPosition.LATEST);
            case NONE -> position.becomeFailed(new ConsumeException(reason, position.name(), message));
        }
    }

    /**
     * The log was truncated below the position: continues at the first offset at which the logs diverge, or fails
     * if {@code auto.offset.reset} is none.
     */
    void onTruncation(PartitionPosition position, long offset) {
        String what = "an unclean election has truncated the log to offset " + offset;
        if (reset == OffsetReset.NONE) {
            position.becomeFailed(new ConsumeException(Reason.OFFSET_OUT_OF_RANGE, position.name(), what));
        } else {
            LOG.warn("{}: {}; reading on from there", position.name(), what);
            start(position.name(), new StartPosition.At(offset));
        }
    }

    /** Reads no further in a partition until the user seeks. */
    void fail(PartitionPosition position, ConsumeException cause) {
        position.becomeFailed(cause);
        loop.execute(() -> fetcher.stop(position.name()));
    }

    /** The offset after the last returned record of each partition whose position is known. */
    Map<TopicPartition, OffsetAndMetadata> consumed() {
        Map<TopicPartition, OffsetAndMetadata> consumed = new LinkedHashMap<>();
        for (PartitionPosition position : positions.values()) {
            position.offset()
                    .ifPresent(offset ->
                            consumed.put(position.name(), new OffsetAndMetadata(offset, position.leaderEpoch(), "")));
        }
        return consumed;
    }

    /** How many offsets a position is behind what the consumer may read; empty while that is unknown. */
    OptionalLong lag(TopicPartition name, boolean readCommitted) {
        return get(name).lag(readCommitted);
    }

    void setPaused(TopicPartition name, boolean paused) {
        get(name).setPaused(paused);
        loop.execute(() -> fetcher.setPaused(name, paused));
    }

    Set<TopicPartition> paused() {
        return positions.values().stream()
                .filter(PartitionPosition::isPaused)
                .map(PartitionPosition::name)
                .collect(Collectors.collectingAndThen(Collectors.toList(), Ordered::copyOf));
    }
}
