package io.moldau.sim.check;

import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * How often a consumer may start a partition again at a lower offset: once each time that its topic is created again. A
 * restart need not lead to the latest topic, since a poll may return records that were fetched before that existed.
 */
public final class Restarts {

    /** The consumer has reached at least topic number {@code reached}, of {@code created} at {@code wallMs}. */
    private record Progress(int reached, int created, long wallMs) {}

    private final IntSupplier creations;
    private final LongSupplier wallMs;
    private final Map<TopicPartition, Progress> progress = new HashMap<>();

    /**
     * @param creations how often the topic has been created
     * @param wallMs the producer's clock
     */
    public Restarts(IntSupplier creations, LongSupplier wallMs) {
        this.creations = creations;
        this.wallMs = wallMs;
    }

    /** The consumer returned a record. One that is newer than a topic does not belong to an earlier topic. */
    public void onRead(TopicPartition partition, long timestampMs) {
        Progress last = progress.get(partition);
        if (last == null) {
            // The first record, too, may have been fetched before the latest topic existed.
            reach(partition, Math.min(1, creations.getAsInt()));
        } else if (last.reached() < last.created() && timestampMs > last.wallMs()) {
            progress.put(partition, new Progress(last.created(), last.created(), last.wallMs()));
        }
    }

    /** Whether the consumer's position may still be that of a deleted topic. */
    public boolean mayReadEarlierTopic(TopicPartition partition) {
        return reached(partition) < creations.getAsInt();
    }

    /** Counts a restart; false if no new topic explains it. */
    public boolean tryRestart(TopicPartition partition) {
        if (!mayReadEarlierTopic(partition)) {
            return false;
        }
        reach(partition, reached(partition) + 1);
        return true;
    }

    private int reached(TopicPartition partition) {
        Progress last = progress.get(partition);
        return last == null ? 0 : last.reached();
    }

    private void reach(TopicPartition partition, int topic) {
        progress.put(partition, new Progress(topic, creations.getAsInt(), wallMs.getAsLong()));
    }
}
