package io.moldau.broker.coordinator;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;

/**
 * One kind of coordinator: its topic, the format of its records, and how to start one. Immutable; any thread.
 *
 * @param <R> a record of the coordinator's log
 * @param <S> the state that results from replaying the log
 * @param <C> the coordinator that serves requests while this broker leads the partition
 */
public interface CoordinatorKind<R, S extends CoordinatorState<R>, C extends ActiveCoordinator> {

    /** The topic whose partitions are the coordinators' logs. */
    String topic();

    RecordFormat<R> format();

    /** The state of an empty log. */
    S emptyState();

    /**
     * Starts the coordinator of a partition that this broker has begun to lead; runs on the partition's loop.
     *
     * @param state loaded from the log; the coordinator reads it from now on, and only {@code journal} changes it
     * @param loop the partition's loop; a task that fails on it restarts this coordinator and harms no other
     */
    C begin(TopicPartition partition, S state, Journal<R> journal, Loop loop);
}
