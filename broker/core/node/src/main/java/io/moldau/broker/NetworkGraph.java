package io.moldau.broker;

import io.moldau.broker.metrics.ApiMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.NetworkMetrics;
import io.moldau.broker.metrics.QuotaMetrics;
import io.moldau.broker.metrics.TopicMetrics;
import io.moldau.broker.metrics.TrafficRelations;
import io.moldau.broker.network.HostLimits;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.quota.CallbackUpdates;
import io.moldau.broker.quota.QuotaCallbackPort;
import io.moldau.broker.snapshot.Source;
import java.util.List;
import java.util.Optional;

/**
 * The part of a broker's graph that has its connections, and passes their requests to the handlers of the other parts.
 * So it is built after them.
 */
record NetworkGraph(SocketServer server, TrafficRelations traffic) implements Part {

    static NetworkGraph of(
            BrokerContext broker,
            RequestHandler dispatcher,
            Optional<QuorumGraph> quorum,
            Partitions partitions,
            MetricTable table) {
        BrokerPorts ports = broker.ports();
        SocketServer server = new SocketServer(
                broker.config().network(),
                ports.transport(),
                ports.threads().networkLoops(),
                ports.clock(),
                quorum.map(graph -> graph.guard(dispatcher)).orElse(dispatcher),
                ports.machine().heapBytes());
        ports.machine().disks().forEach(disk -> {
            server.holdToDescriptors(disk.descriptors().connections());
            disk.descriptors().onShortage(server::onDescriptorShortage);
        });
        quorum.ifPresent(graph -> graph.disconnectWhenCutOff(server));
        Plugin<QuotaCallbackPort> callback = ports.plugins().find(QuotaCallbackPort.class);
        if (callback != null) {
            CallbackUpdates updates = new CallbackUpdates(callback, broker.loop());
            broker.configs().stored().listen(updates);
            broker.metadata().listenToUpdates((request, image) -> updates.onMetadata(image));
            server.quotas().decideBy(callback);
        }
        HostLimits hosts = new HostLimits(
                ports.security()::addressesOf, ports.threads().background(), broker.loop(), server::limitHosts);
        hosts.configure(broker.configs().broker().get().network());
        broker.configs().broker().listen(changed -> hosts.configure(changed.network()));
        ApiMetrics apis = new ApiMetrics(server.metrics(), table);
        TopicMetrics topics = new TopicMetrics(partitions.metrics(), table);
        table.onTick(apis::update);
        table.onTick(topics::update);
        table.onTick(new QuotaMetrics(server.quotas(), server.rates(), table)::update);
        NetworkMetrics.register(server, ports.threads().networkLoops(), table);
        return new NetworkGraph(server, new TrafficRelations(broker.id(), server, apis, topics, broker.loop()));
    }

    @Override
    public List<Source<?>> relations() {
        return traffic.sources();
    }
}
