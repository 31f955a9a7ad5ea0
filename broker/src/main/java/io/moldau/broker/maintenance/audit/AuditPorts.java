package io.moldau.broker.maintenance.audit;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.Partitions;
import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.transport.client.Dialer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What audits use of the rest of the broker. Safe from any thread.
 *
 * @param addresses the inter-broker address of a broker, or null while it is not registered
 * @param dialer for the inter-broker listener; its loop owns the audits
 */
public record AuditPorts(
        int brokerId,
        Partitions partitions,
        Supplier<MetadataImage> image,
        IntFunction<@Nullable HostPort> addresses,
        Dialer dialer,
        RandomGenerator random,
        Jobs jobs,
        Background threads) {}
