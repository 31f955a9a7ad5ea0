package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.LogGraph;
import io.moldau.broker.Part;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.stray.AlterStrayHandler;
import io.moldau.broker.api.stray.DescribeStraysHandler;
import io.moldau.broker.api.stray.OverridePartitionHandler;
import io.moldau.broker.log.store.StrayFiles;
import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.broker.maintenance.stray.StrayChanges;
import io.moldau.broker.maintenance.stray.StrayContext;
import io.moldau.broker.maintenance.stray.Strays;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.snapshot.OwnershipRelations;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.tier.TierShard;
import io.moldau.controller.active.Controller;
import java.util.List;
import java.util.function.Supplier;

/** The part of a broker's graph that finds strays, and lets operators adopt or discard them. */
record StrayGraph(BrokerContext broker, LogGraph logs, Controller controller, List<ApiHandler<?>> handlers)
        implements Part {

    static StrayGraph of(
            BrokerContext broker,
            LogGraph logs,
            Partitions partitions,
            Supplier<List<TierShard>> tiers,
            Controller controller) {
        BrokerPorts ports = broker.ports();
        StrayContext context = new StrayContext(
                broker.id(),
                logs.store(),
                logs.replicas(),
                partitions,
                tiers,
                broker::image,
                broker.configs().topics()::of,
                ports.threads().background(),
                broker.loop(),
                ports.clock(),
                ports.random());
        Strays strays = new Strays(context);
        StrayAlarm alarm = new StrayAlarm(strays, ports.alarms(), broker.stopping()::get);
        // A broker receives metadata only when its logs are open.
        broker.metadata().listen(image -> alarm.start());
        List<ApiHandler<?>> handlers = List.of(
                new DescribeStraysHandler(strays),
                new AlterStrayHandler(new StrayChanges(context, strays, alarm)),
                new OverridePartitionHandler(controller));
        return new StrayGraph(broker, logs, controller, handlers);
    }

    @Override
    public List<Source<?>> relations() {
        StrayFiles files = new StrayFiles(
                logs.store(),
                broker.ports().threads().background(),
                broker.loop(),
                broker.ports().clock());
        return OwnershipRelations.sources(broker.id(), files::find, controller::image);
    }
}
