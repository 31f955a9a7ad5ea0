package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.audit.DescribeAuditHandler;
import io.moldau.broker.api.audit.ReadReplicaHandler;
import io.moldau.broker.api.audit.StartAuditHandler;
import io.moldau.broker.api.cluster.AlterConfigsHandler;
import io.moldau.broker.api.cluster.AlterPartitionReassignmentsHandler;
import io.moldau.broker.api.cluster.AlterQuorumHandler;
import io.moldau.broker.api.cluster.AutoCreation;
import io.moldau.broker.api.cluster.AwaitMetadata;
import io.moldau.broker.api.cluster.ConfigChanges;
import io.moldau.broker.api.cluster.CreatePartitionsHandler;
import io.moldau.broker.api.cluster.CreateTopicsHandler;
import io.moldau.broker.api.cluster.DeleteTopicsHandler;
import io.moldau.broker.api.cluster.DescribeBrokerHandler;
import io.moldau.broker.api.cluster.DescribeClusterHandler;
import io.moldau.broker.api.cluster.DescribeConfigsHandler;
import io.moldau.broker.api.cluster.DescribeElectionHandler;
import io.moldau.broker.api.cluster.DescribeQuorumHandler;
import io.moldau.broker.api.cluster.ElectLeadersHandler;
import io.moldau.broker.api.cluster.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.cluster.ListPartitionReassignmentsHandler;
import io.moldau.broker.api.cluster.Loggers;
import io.moldau.broker.api.cluster.MetadataHandler;
import io.moldau.broker.api.cluster.MigrateMetadataHandler;
import io.moldau.broker.api.cluster.QuorumCalls;
import io.moldau.broker.api.cluster.TopicWriter;
import io.moldau.broker.api.cluster.UpdateFeaturesHandler;
import io.moldau.broker.api.control.ControllerForwarding;
import io.moldau.broker.api.control.InterBrokerOnly;
import io.moldau.broker.api.control.ReadMetadataHandler;
import io.moldau.broker.api.fetch.FetchHandler;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.api.group.DeleteGroupsHandler;
import io.moldau.broker.api.group.DescribeCoordinatorsHandler;
import io.moldau.broker.api.group.DescribeGroupsHandler;
import io.moldau.broker.api.group.FindCoordinatorHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.api.group.HeartbeatHandler;
import io.moldau.broker.api.group.JoinGroupHandler;
import io.moldau.broker.api.group.LeaveGroupHandler;
import io.moldau.broker.api.group.ListGroupsHandler;
import io.moldau.broker.api.group.OffsetCommitHandler;
import io.moldau.broker.api.group.OffsetDeleteHandler;
import io.moldau.broker.api.group.OffsetFetchHandler;
import io.moldau.broker.api.group.SyncGroupHandler;
import io.moldau.broker.api.group.TxnOffsetCommitHandler;
import io.moldau.broker.api.produce.ProduceHandler;
import io.moldau.broker.api.records.DeleteRecordsHandler;
import io.moldau.broker.api.records.DescribeLogDirsHandler;
import io.moldau.broker.api.records.DescribeProducersHandler;
import io.moldau.broker.api.records.DescribeRetentionHandler;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.api.records.OffsetForLeaderEpochHandler;
import io.moldau.broker.api.records.WriteTxnMarkersHandler;
import io.moldau.broker.api.security.AlterClientQuotasHandler;
import io.moldau.broker.api.security.AlterUserScramCredentialsHandler;
import io.moldau.broker.api.security.CreateAclsHandler;
import io.moldau.broker.api.security.DeleteAclsHandler;
import io.moldau.broker.api.security.DescribeAclsHandler;
import io.moldau.broker.api.security.DescribeClientQuotasHandler;
import io.moldau.broker.api.security.DescribeUserScramCredentialsHandler;
import io.moldau.broker.api.security.RefusedApi;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.metadata.FormerBrokers;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.network.authentication.SecurityChanges;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.quota.ReplicationQuotas;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.message.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The handlers of every API that this broker offers. */
record Handlers(
        int brokerId,
        String clusterId,
        BrokerConfig config,
        BrokerPorts ports,
        JobGraph jobs,
        Partitions partitions,
        LogStore logs,
        MetadataCache metadata,
        Configs configs,
        SecurityGraph security,
        ReplicationQuotas quotas,
        FetchSessionCache sessions,
        Auditor auditor,
        Coordinators<GroupShard> groups,
        TransactionGraph transactions,
        RelationGraph relations,
        StrayGraph strays,
        Optional<QuorumGraph> quorum,
        ControlPlane control) {

    List<ApiHandler<?>> all() {
        // All handlers share one, so that its bound on topics being created holds for the whole broker.
        AutoCreation creation = creation();
        return Stream.of(
                        ofRecords(),
                        jobs.handlers(partitions, metadata, config.network()),
                        ofCluster(creation),
                        ofGroups(creation),
                        ofAcls(),
                        ofQuorum(),
                        ofSecurity(),
                        transactions.handlers(partitions, creation),
                        relations.handlers(),
                        strays.handlers(control.controller()),
                        controllerHandlers(),
                        quorum.stream().<ApiHandler<?>>map(QuorumGraph::handler).toList(),
                        control.handlers())
                .flatMap(List::stream)
                .toList();
    }

    private List<ApiHandler<?>> ofRecords() {
        return List.of(
                new ProduceHandler(partitions, metadata::image, transactions.verifier()),
                new FetchHandler(partitions, sessions, metadata::image, quotas.leaders(), config.network()),
                new ListOffsetsHandler(partitions),
                new OffsetForLeaderEpochHandler(partitions),
                new DeleteRecordsHandler(partitions),
                new StartAuditHandler(auditor),
                new DescribeAuditHandler(auditor),
                new InterBrokerOnly<>(new ReadReplicaHandler(partitions, ports.jobThreads()), config.network()),
                new WriteTxnMarkersHandler(
                        partitions, groups, config.coordinator().appendTimeoutMs()),
                new DescribeProducersHandler(partitions),
                new DescribeLogDirsHandler(logs, ports.controllerLoop(), partitions),
                new DescribeRetentionHandler(partitions, ports.clock()));
    }

    private List<ApiHandler<?>> ofCluster(AutoCreation creation) {
        ConfigChanges changes = new ConfigChanges(
                new ConfigWriter(ports.store()),
                ports.controllerLoop(),
                configs.stored(),
                configs.broker(),
                brokerId,
                metadata,
                new SecurityChanges(security.listeners(), ports.random(), ports.background(), ports.controllerLoop()));
        Loggers loggers = new Loggers(brokerId, ports.logLevels());
        return List.of(
                awaitingMetadata(new MetadataHandler(metadata, clusterId, creation)),
                awaitingMetadata(new DescribeClusterHandler(metadata, clusterId)),
                new UpdateFeaturesHandler(changes),
                new DescribeBrokerHandler(brokerId, ports.clock(), ports.alarms(), FormerBrokers.of(metadata)),
                awaitingMetadata(
                        new DescribeConfigsHandler(configs.broker(), brokerId, configs.topics(), metadata, loggers)),
                new AlterClientQuotasHandler(changes),
                awaitingMetadata(new AlterConfigsHandler(changes)),
                awaitingMetadata(new IncrementalAlterConfigsHandler(changes, loggers)));
    }

    private List<ApiHandler<?>> ofGroups(AutoCreation creation) {
        GroupCoordinatorLookup lookup = new GroupCoordinatorLookup(metadata::image);
        GroupCalls calls = new GroupCalls(lookup, partitions, groups);
        OffsetCommitHandler commits = new OffsetCommitHandler(calls, metadata::image);
        return List.of(
                awaitingMetadata(new FindCoordinatorHandler(metadata::image, lookup, creation, transactions.lookup())),
                new JoinGroupHandler(calls),
                new SyncGroupHandler(calls),
                new HeartbeatHandler(calls),
                new LeaveGroupHandler(calls),
                commits,
                new TxnOffsetCommitHandler(commits, lookup, partitions, transactions.verifier()),
                new OffsetFetchHandler(calls),
                new OffsetDeleteHandler(calls, metadata::image),
                new DescribeGroupsHandler(calls),
                new ListGroupsHandler(groups),
                new DeleteGroupsHandler(calls),
                new DescribeCoordinatorsHandler(groups));
    }

    private List<ApiHandler<?>> ofSecurity() {
        List<ApiHandler<?>> handlers = new ArrayList<>(RefusedApi.all());
        handlers.add(new DescribeClientQuotasHandler(ports.store(), ports.controllerLoop()));
        ScramUsers users = new ScramUsers(ports.store(), ports.controllerLoop(), configs.stored());
        handlers.add(new DescribeUserScramCredentialsHandler(users));
        handlers.add(new AlterUserScramCredentialsHandler(users));
        handlers.addAll(security.tokenHandlers());
        return handlers;
    }

    private <Q extends ApiMessage> ApiHandler<Q> awaitingMetadata(ApiHandler<Q> handler) {
        return new AwaitMetadata<>(handler, metadata);
    }

    private List<ApiHandler<?>> ofQuorum() {
        QuorumCalls calls =
                quorum.map(QuorumGraph::calls).orElseGet(() -> new QuorumCalls(ports.controllerLoop(), null, null));
        return List.of(
                new DescribeQuorumHandler(calls, config.network().interBrokerListener(), ports.clock()),
                new AlterQuorumHandler(calls),
                new MigrateMetadataHandler(calls),
                new InterBrokerOnly<>(
                        new ReadMetadataHandler(ports.store(), ports.controllerLoop()), config.network()));
    }

    private List<ApiHandler<?>> ofAcls() {
        return List.of(
                new DescribeAclsHandler(security.acls()),
                new CreateAclsHandler(security.acls(), ports.controllerLoop()),
                new DeleteAclsHandler(security.acls(), ports.controllerLoop()));
    }

    private AutoCreation creation() {
        TopicWriter writer =
                security.acls() == null ? null : new TopicWriter(ports.store(), ports.controllerLoop(), ports.random());
        return new AutoCreation(
                config.topicCreation(), control.controller(), control.forwarder(), metadata::image, writer);
    }

    /** Requests that only the controller can answer, and that clients may send to any broker. */
    private List<ApiHandler<?>> controllerHandlers() {
        Controller controller = control.controller();
        return Stream.of(
                        new CreateTopicsHandler(controller, configs.broker(), metadata),
                        new DeleteTopicsHandler(controller, ports.controllerLoop(), metadata, config.topicCreation()),
                        new CreatePartitionsHandler(controller, metadata),
                        new ElectLeadersHandler(controller, metadata),
                        new DescribeElectionHandler(controller),
                        new AlterPartitionReassignmentsHandler(controller),
                        new ListPartitionReassignmentsHandler(controller))
                .<ApiHandler<?>>map(handler -> new ControllerForwarding<>(handler, control.forwarder()))
                .toList();
    }
}
