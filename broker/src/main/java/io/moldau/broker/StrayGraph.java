package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.stray.AlterStrayHandler;
import io.moldau.broker.api.stray.DescribeStraysHandler;
import io.moldau.broker.api.stray.OverridePartitionHandler;
import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.broker.maintenance.stray.StrayChanges;
import io.moldau.broker.maintenance.stray.StrayContext;
import io.moldau.broker.maintenance.stray.Strays;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.partition.Partitions;
import io.moldau.controller.active.Controller;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The part of a broker's graph that finds strays, and lets operators adopt or discard them. */
final class StrayGraph {

    private final Strays strays;
    private final StrayChanges changes;

    StrayGraph(
            int brokerId,
            BrokerPorts ports,
            LogGraph logs,
            Partitions partitions,
            MetadataCache metadata,
            TopicConfigs topics,
            BooleanSupplier stopping) {
        StrayContext context = new StrayContext(
                brokerId,
                logs.store(),
                logs.replicas(),
                partitions,
                metadata::image,
                topics::of,
                ports.background(),
                ports.controllerLoop(),
                ports.clock(),
                ports.random());
        this.strays = new Strays(context);
        StrayAlarm alarm = new StrayAlarm(strays, ports.alarms(), stopping);
        this.changes = new StrayChanges(context, strays, alarm);
        // A broker receives metadata only when its logs are open.
        metadata.listen(image -> alarm.start());
    }

    List<ApiHandler<?>> handlers(Controller controller) {
        return List.of(
                new DescribeStraysHandler(strays),
                new AlterStrayHandler(changes),
                new OverridePartitionHandler(controller));
    }
}
