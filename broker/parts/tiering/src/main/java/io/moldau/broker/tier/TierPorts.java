package io.moldau.broker.tier;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the tiered replicas of a broker share. Any thread.
 *
 * @param config the current settings
 * @param inForce whether the feature is in force. Without it no replica uploads, or deletes what only the bucket would
 *     then have; reads and returns go on
 * @param store changes nothing unless {@code writer} allows it
 * @param background runs what blocks on the disk
 */
public record TierPorts(
        int brokerId,
        String clusterId,
        ObjectStore store,
        Supplier<RemoteConfig> config,
        BooleanSupplier inForce,
        Supplier<MetadataImage> image,
        Background background,
        Clock clock,
        RandomGenerator random,
        Jobs jobs,
        Alarms alarms,
        SoleWriter writer) {}
