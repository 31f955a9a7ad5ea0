package io.moldau.consumer.assignor;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;

/** Partitions that a member claims to own. It is no record only because it extends {@link Held}. */
@SuppressWarnings("deprecation")
public final class OwnedPartitions extends Held {

    /** Older than every generation. */
    public static final int NO_GENERATION = -1;

    static final OwnedPartitions NONE = new OwnedPartitions(NO_GENERATION, List.of());

    /** The {@code generation} is that of the partitions' assignment, or {@link #NO_GENERATION}. */
    public OwnedPartitions(int generation, List<TopicPartition> partitions) {
        super(generation, partitions);
    }
}
