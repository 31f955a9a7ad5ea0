package io.moldau.admin;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreatePartitionsRequest;
import io.moldau.protocol.message.CreatePartitionsRequest.CreatePartitionsAssignment;
import io.moldau.protocol.message.CreatePartitionsRequest.CreatePartitionsTopic;
import io.moldau.protocol.message.CreatePartitionsResponse;
import io.moldau.protocol.message.CreateTopicsRequest;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableReplicaAssignment;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.moldau.protocol.message.CreateTopicsRequest.CreatableTopicConfig;
import io.moldau.protocol.message.CreateTopicsResponse;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.DeleteTopicsResponse;
import io.moldau.protocol.message.DescribeBrokerRequest;
import io.moldau.protocol.message.DescribeBrokerResponse;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.wire.Uuid;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link Admin} over Kafka's protocol: builds the requests, chooses their brokers, and reads the responses. */
public final class ClusterAdmin implements Admin {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterAdmin.class);

    /** From version 6 on requests name topics in another field, which older brokers do not know. */
    private static final int LAST_DELETE_BY_NAMES = 5;

    private final RequestRouter router;
    private final int timeoutMs;
    private final ProbeAdmin probes;
    private final Runnable close;

    /** @param close ends {@code client} and its loop */
    ClusterAdmin(ClusterClient client, Clock clock, ClientConfig config, ProbeAdmin probes, Runnable close) {
        this.router = new RequestRouter(client, clock, config);
        this.timeoutMs = config.requestTimeoutMs();
        this.probes = probes;
        this.close = close;
    }

    /** A client of the cluster; connects on its first request. */
    public static ClusterAdmin of(ClientConfig config) {
        ClientRuntime runtime =
                ClientRuntime.start("moldau-admin", config, (where, cause) -> LOG.error("defect on {}", where, cause));
        ClusterClient client = runtime.newClient(config, false);
        return new ClusterAdmin(
                client, runtime.clock(), config, new ClusterProbes(runtime, config.bootstrapServers()), () -> {
                    runtime.loop().execute(client::close);
                    runtime.close();
                });
    }

    /**
     * Completes when a broker has accepted this client; needs no ACL. Fails with SASL_AUTHENTICATION_FAILED if it
     * refuses the credentials.
     */
    public CompletableFuture<Void> connect() {
        MetadataRequest nothing = MetadataRequest.builder().topics(List.of()).build();
        return router.sendToAny(nothing, MetadataResponse.class).thenAccept(answer -> {});
    }

    @Override
    public CompletableFuture<List<TopicDescription>> topics() {
        return metadata().thenApply(ClusterAdmin::topics);
    }

    @Override
    public CompletableFuture<ClusterDescription> cluster() {
        return metadata()
                .thenApply(answer -> new ClusterDescription(
                        answer.clusterId(),
                        answer.controllerId(),
                        answer.brokers().stream()
                                .map(b -> new BrokerDescription(b.nodeId(), b.host(), b.port(), b.rack()))
                                .sorted(Comparator.comparingInt(BrokerDescription::id))
                                .toList(),
                        topics(answer)));
    }

    private CompletableFuture<MetadataResponse> metadata() {
        MetadataRequest all = MetadataRequest.builder()
                .topics(null)
                .allowAutoTopicCreation(false)
                .build();
        return router.retry(() -> router.sendToAny(all, MetadataResponse.class).thenApply(ClusterAdmin::checkKnown));
    }

    private static MetadataResponse checkKnown(MetadataResponse answer) {
        if (!ClusterMetadata.isKnownTo(answer)) {
            throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "the broker has not received cluster metadata yet");
        }
        return answer;
    }

    private static List<TopicDescription> topics(MetadataResponse answer) {
        return answer.topics().stream()
                .filter(topic -> topic.name() != null && !topic.partitions().isEmpty())
                .map(ClusterAdmin::description)
                .sorted(Comparator.comparing(TopicDescription::name))
                .toList();
    }

    private static TopicDescription description(MetadataResponseTopic topic) {
        List<PartitionDescription> partitions = topic.partitions().stream()
                .map(p -> new PartitionDescription(
                        p.partitionIndex(), p.leaderId(), p.leaderEpoch(), p.replicaNodes(), p.isrNodes()))
                .sorted(Comparator.comparingInt(PartitionDescription::partition))
                .toList();
        return new TopicDescription(
                Objects.requireNonNull(topic.name()), topic.topicId(), topic.isInternal(), partitions);
    }

    @Override
    public CompletableFuture<Void> createTopic(NewTopic topic) {
        List<CreatableTopicConfig> config = topic.config().entrySet().stream()
                .map(e -> new CreatableTopicConfig(e.getKey(), e.getValue()))
                .toList();
        CreateTopicsRequest request = CreateTopicsRequest.builder()
                .topics(List.of(CreatableTopic.builder()
                        .name(topic.name())
                        .numPartitions(topic.partitions())
                        .replicationFactor(topic.replicationFactor())
                        .assignments(IntStream.range(0, topic.assignment().size())
                                .mapToObj(partition -> new CreatableReplicaAssignment(
                                        partition, topic.assignment().get(partition)))
                                .toList())
                        .configs(config)
                        .build()))
                .timeoutMs(timeoutMs)
                .validateOnly(topic.validateOnly())
                .build();
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        CreateTopicsResponse.class,
                        answer -> answer.topics().forEach(t -> ResponseErrors.check(t.errorCode(), t.errorMessage())))
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Optional<String>> version(int broker) {
        return router.sendToBroker(
                        broker,
                        DescribeBrokerRequest.builder().build(),
                        Short.MAX_VALUE,
                        DescribeBrokerResponse.class,
                        answer -> Optional.of(answer.softwareVersion()).filter(version -> !version.isEmpty()))
                .exceptionally(failure -> Optional.empty())
                .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS);
    }

    @Override
    public CompletableFuture<Void> deleteTopic(String name) {
        DeleteTopicsRequest request = DeleteTopicsRequest.builder()
                .topicNames(List.of(name))
                .timeoutMs(timeoutMs)
                .build();
        return router.sendToController(
                        request,
                        LAST_DELETE_BY_NAMES,
                        DeleteTopicsResponse.class,
                        answer ->
                                answer.responses().forEach(t -> ResponseErrors.check(t.errorCode(), t.errorMessage())))
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Void> addPartitions(String topic, int total, List<List<Integer>> assignment) {
        CreatePartitionsRequest request = CreatePartitionsRequest.builder()
                .topics(List.of(new CreatePartitionsTopic(
                        topic,
                        total,
                        assignment.isEmpty()
                                ? null
                                : assignment.stream()
                                        .map(CreatePartitionsAssignment::new)
                                        .toList())))
                .timeoutMs(timeoutMs)
                .build();
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        CreatePartitionsResponse.class,
                        answer -> answer.results().forEach(t -> ResponseErrors.check(t.errorCode(), t.errorMessage())))
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Boolean> mayDescribe(String topic) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(List.of(new MetadataRequestTopic(Uuid.ZERO, topic)))
                .allowAutoTopicCreation(false)
                .build();
        return router.sendToAny(request, MetadataResponse.class)
                .thenApply(answer -> answer.topics().stream()
                        .noneMatch(each -> each.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()));
    }

    @Override
    public AclAdmin acls() {
        return new ClusterAcls(router);
    }

    @Override
    public ConfigAdmin configs() {
        return new ClusterConfigs(router);
    }

    @Override
    public QuotaAdmin quotas() {
        return new ClusterQuotas(router);
    }

    @Override
    public PartitionAdmin partitions() {
        return new ClusterPartitions(router);
    }

    @Override
    public GroupAdmin groups() {
        return new ClusterGroups(router);
    }

    @Override
    public TransactionAdmin transactions() {
        return new ClusterTransactions(router);
    }

    @Override
    public JobAdmin jobs() {
        return new ClusterJobs(router);
    }

    @Override
    public UserAdmin users() {
        return new ClusterUsers(router);
    }

    @Override
    public RuleAdmin rules() {
        return new ClusterRules(router);
    }

    @Override
    public TokenAdmin tokens() {
        return new ClusterTokens(router);
    }

    @Override
    public MetadataAdmin metadataStore() {
        return new ClusterMetadataStore(router);
    }

    @Override
    public CoordinatorAdmin coordinators() {
        return new ClusterCoordinators(router);
    }

    @Override
    public AuditAdmin audits() {
        return new ClusterAudits(router);
    }

    @Override
    public FeatureAdmin features() {
        return new ClusterFeatureLevels(router, configs());
    }

    @Override
    public StrayAdmin strays() {
        return new ClusterStrays(router);
    }

    @Override
    public RemoteAdmin remote() {
        return new ClusterRemote(router);
    }

    @Override
    public LogAdmin logs() {
        return new ClusterLogs(router);
    }

    @Override
    public QueryAdmin queries() {
        return new ClusterQueries(router);
    }

    @Override
    public ProbeAdmin probes() {
        return probes;
    }

    @Override
    public void close() {
        close.run();
    }
}
