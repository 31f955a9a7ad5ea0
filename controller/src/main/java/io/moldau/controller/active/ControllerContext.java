package io.moldau.controller.active;

import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The dependencies and settings of a controller.
 *
 * @param loop the store's loop, where everything runs
 * @param random chooses replicas and topic ids
 * @param brokerId this broker
 * @param replicationFactors the target replication factor by topic, for topics that may have been created with too few
 *     live brokers: the controller adds replicas as brokers join
 * @param alarms of this broker
 * @param kafkaHasNoId whether Kafka's brokers are known to keep the topic of this name without an id, as they do with an
 *     inter-broker protocol below 2.8
 * @param hasBucket whether this broker has tiered storage: any topic may then have a directory in the bucket
 * @param standby what this broker knows before it is the controller
 * @param factPartitions how many partitions an event of brokers must change now to be stored as one fact; 0 for never
 */
public record ControllerContext(
        MetadataStore store,
        Loop loop,
        Clock clock,
        RandomGenerator random,
        Publisher publisher,
        int brokerId,
        String clusterId,
        LeaderPolicy leaders,
        Map<String, Integer> replicationFactors,
        Alarms alarms,
        Predicate<String> kafkaHasNoId,
        boolean hasBucket,
        StandbyTopics standby,
        IntSupplier factPartitions) {}
