package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name that version 0.1.0 has for {@link OwnedPartitions}.
 *
 * @deprecated use {@link OwnedPartitions}
 */
@Deprecated(since = "0.3.0")
public sealed class Held permits OwnedPartitions {

    /** Older than every generation. */
    public static final int NO_GENERATION = -1;

    private final int generation;
    private final List<TopicPartition> partitions;

    /** Makes the compiler give {@link Subscription} a bridge method that returns a Held, for compiled programs. */
    interface Source {
        Held owned();
    }

    public Held(int generation, List<TopicPartition> partitions) {
        this.generation = generation;
        this.partitions = partitions;
    }

    /** The generation of the partitions' assignment, {@link #NO_GENERATION} if the member does not know it. */
    public int generation() {
        return generation;
    }

    public List<TopicPartition> partitions() {
        return partitions;
    }

    final OwnedPartitions toOwned() {
        return new OwnedPartitions(generation, partitions);
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof Held that && generation == that.generation && partitions.equals(that.partitions);
    }

    @Override
    public final int hashCode() {
        return Objects.hash(generation, partitions);
    }

    @Override
    public final String toString() {
        return getClass().getSimpleName() + "[generation=" + generation + ", partitions=" + partitions + "]";
    }
}
