package io.moldau.producer;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition of each record that names none. Pass one to {@link Producers#open(io.moldau.config.ProducerConfig,
 * Serializer, Serializer, Partitioner)}, or set {@code partitioner.class} to a public class with a public constructor
 * without parameters.
 *
 * <p>A producer calls its partitioner on its loop only, so the partitioner needs no locks and must not block. A record
 * that waits for metadata may be passed more than once.
 */
@FunctionalInterface
public interface Partitioner {

    /** The result that leaves the choice to the producer: as if there were no partitioner of the program's. */
    int BUILT_IN = Integer.MIN_VALUE;

    /**
     * Chooses a partition. If this method throws or returns another number, the record fails with {@link
     * ProduceException.Reason#SERIALIZATION}.
     *
     * @param key serialized, null for none; must not be changed
     * @param value serialized, null for none; must not be changed
     * @param partitions how many the topic has, at least 1
     * @return from 0 to {@code partitions - 1}, or {@link #BUILT_IN}
     */
    int partition(String topic, byte @Nullable [] key, byte @Nullable [] value, int partitions);
}
