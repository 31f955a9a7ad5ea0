package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.function.Supplier;

/** Chooses the replicas that one consumer reads, in place of the choice by racks (KIP-392). */
@FunctionalInterface
public interface ReplicaChoice {

    /** The leader serves the consumer. */
    int LEADER = -1;

    /** The leader serves the consumer for now, and is to ask again at the next fetch. */
    int UNDECIDED = -2;

    /**
     * An in-sync replica that has the consumer's offset, or the leader.
     *
     * @param behindMs the time since it last had all records of the leader
     */
    record Candidate(int brokerId, long endOffset, long behindMs) {}

    /**
     * A broker's id, which the leader ignores unless it is a candidate's, or one of the constants. Does not block.
     *
     * @param loop of the partition, and of this call
     * @param candidates the leader first; valid during this call
     */
    int choose(TopicPartition partition, Loop loop, Supplier<List<Candidate>> candidates);
}
