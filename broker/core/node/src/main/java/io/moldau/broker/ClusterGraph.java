package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.cluster.DescribeBrokerHandler;
import io.moldau.broker.api.cluster.DescribeClusterHandler;
import io.moldau.broker.api.cluster.UpdateFeaturesHandler;
import io.moldau.broker.api.configs.AlterConfigPolicyPort;
import io.moldau.broker.api.configs.AlterConfigsHandler;
import io.moldau.broker.api.configs.ConfigChanges;
import io.moldau.broker.api.configs.ConfigPolicy;
import io.moldau.broker.api.configs.DescribeConfigsHandler;
import io.moldau.broker.api.configs.GroupAndClientConfigs;
import io.moldau.broker.api.configs.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.configs.ListConfigResourcesHandler;
import io.moldau.broker.api.configs.Loggers;
import io.moldau.broker.api.control.EnvelopeHandler;
import io.moldau.broker.api.control.ReadMetadataHandler;
import io.moldau.broker.api.quorum.AlterQuorumHandler;
import io.moldau.broker.api.quorum.DescribeQuorumHandler;
import io.moldau.broker.api.quorum.MigrateMetadataHandler;
import io.moldau.broker.api.quorum.QuorumCalls;
import io.moldau.broker.api.security.AlterClientQuotasHandler;
import io.moldau.broker.api.security.DescribeClientQuotasHandler;
import io.moldau.broker.api.topics.DescribeTopicPartitionsHandler;
import io.moldau.broker.api.topics.MetadataHandler;
import io.moldau.broker.control.MembershipAlarms;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.FormerBrokers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.metrics.AlarmMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ServerMetrics;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.broker.network.authentication.OpenListeners;
import io.moldau.broker.network.authentication.SecurityChanges;
import io.moldau.broker.plugin.PluginChanges;
import io.moldau.broker.snapshot.MetadataRelations;
import io.moldau.broker.snapshot.Source;
import io.moldau.controller.store.ConfigWriter;
import java.util.List;
import java.util.Optional;

/** The part of a broker's graph that describes the cluster to clients, and changes its settings, quotas and quorum. */
record ClusterGraph(
        BrokerContext broker,
        ControlPlane control,
        Listeners listeners,
        OpenListeners open,
        Optional<QuorumGraph> quorum,
        FeatureLevels features)
        implements Part {

    @Override
    public List<ApiHandler<?>> handlers() {
        BrokerPorts ports = broker.ports();
        Configs configs = broker.configs();
        MetadataCache metadata = broker.metadata();
        GroupAndClientConfigs named = new GroupAndClientConfigs(
                configs.ofGroups(),
                configs.subscriptions(),
                () -> features.inForce().offersKafka4());
        ConfigChanges changes = new ConfigChanges(
                new ConfigWriter(ports.store()),
                broker.loop(),
                configs.stored(),
                configs.broker(),
                broker.id(),
                metadata,
                new SecurityChanges(
                        listeners, open, ports.random(), ports.threads().background(), broker.loop()),
                named,
                new PluginChanges(ports.plugins(), broker.loop()),
                control.tiering());
        ConfigPolicy policy = new ConfigPolicy(
                ports.plugins().find(AlterConfigPolicyPort.class),
                broker.config().settings().getBoolean("alter.config.policy.kraft.compatibility.enable"));
        Loggers loggers = new Loggers(broker.id(), ports.logLevels());
        QuorumCalls calls = quorum.map(QuorumGraph::calls).orElseGet(() -> new QuorumCalls(broker.loop(), null, null));
        return List.of(
                broker.awaitingMetadata(new MetadataHandler(metadata, broker.clusterId(), control.creation())),
                broker.awaitingMetadata(new DescribeClusterHandler(metadata, broker.clusterId())),
                broker.awaitingMetadata(new DescribeTopicPartitionsHandler(
                        metadata, broker.config().settings().getInt("max.request.partition.size.limit"))),
                new DescribeBrokerHandler(broker.id(), ports.clock(), ports.alarms(), FormerBrokers.of(metadata)),
                new UpdateFeaturesHandler(changes, features),
                broker.awaitingMetadata(new DescribeConfigsHandler(
                        configs.broker(), broker.id(), configs.topics(), metadata, loggers, named)),
                broker.awaitingMetadata(new ListConfigResourcesHandler(broker::image, named)),
                broker.awaitingMetadata(new AlterConfigsHandler(changes, policy)),
                broker.awaitingMetadata(new IncrementalAlterConfigsHandler(changes, loggers, policy)),
                new DescribeClientQuotasHandler(ports.store(), broker.loop()),
                new AlterClientQuotasHandler(changes),
                new DescribeQuorumHandler(calls, broker.listener(), ports.clock()),
                new EnvelopeHandler(),
                new AlterQuorumHandler(calls),
                new MigrateMetadataHandler(calls),
                new ReadMetadataHandler(ports.store(), broker.loop()));
    }

    @Override
    public void addMetrics(MetricTable table) {
        ServerMetrics.ofBroker(broker.id(), broker.clusterId(), broker.stopping()::get, broker::image, table);
        table.onTick(new AlarmMetrics(broker.ports().alarms(), MembershipAlarms.NAMES, table)::update);
    }

    @Override
    public List<Source<?>> relations() {
        TopicConfigs topics = broker.configs().topics();
        return new MetadataRelations(
                        broker::image, topics, broker.history(), control.controller()::image, InternalTopics::contains)
                .sources();
    }
}
