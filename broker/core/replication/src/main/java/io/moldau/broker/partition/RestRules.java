package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import java.util.function.BiPredicate;

/**
 * When the replicas of a broker rest.
 *
 * @param idleMs how long a replica must have had neither an append nor a reader
 * @param isInSync whether the cluster's metadata has this broker in a partition's ISR, in that leader epoch; called on the
 *     partitions' loops
 */
public record RestRules(long idleMs, BiPredicate<TopicPartition, Integer> isInSync) {}
