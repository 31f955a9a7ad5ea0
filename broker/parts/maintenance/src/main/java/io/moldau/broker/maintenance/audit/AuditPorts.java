package io.moldau.broker.maintenance.audit;

import io.moldau.broker.control.Peers;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.runtime.Background;
import java.util.function.Supplier;

/**
 * What audits use of the rest of the broker. Safe from any thread.
 *
 * @param peers reaches other brokers; its loop owns the audits
 */
public record AuditPorts(
        int brokerId,
        Partitions partitions,
        Supplier<MetadataImage> image,
        Peers peers,
        Jobs jobs,
        Background threads) {}
