package io.moldau.report;

import io.moldau.admin.AclAdmin;
import io.moldau.admin.Admin;
import io.moldau.admin.AuditAdmin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.CoordinatorAdmin;
import io.moldau.admin.CoordinatorDescription;
import io.moldau.admin.FeatureAdmin;
import io.moldau.admin.GroupAdmin;
import io.moldau.admin.JobAdmin;
import io.moldau.admin.LogAdmin;
import io.moldau.admin.MetadataAdmin;
import io.moldau.admin.NewTopic;
import io.moldau.admin.PartialResult;
import io.moldau.admin.PartitionAdmin;
import io.moldau.admin.Probe;
import io.moldau.admin.ProbeAdmin;
import io.moldau.admin.QueryAdmin;
import io.moldau.admin.QuotaAdmin;
import io.moldau.admin.RuleAdmin;
import io.moldau.admin.StrayAdmin;
import io.moldau.admin.TokenAdmin;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.TransactionAdmin;
import io.moldau.admin.UserAdmin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A cluster in memory, of one broker unless a test adds more. */
public final class FakeAdmin implements Admin {
    public final FakeQueries queries = new FakeQueries();
    public final FakeFeatures features = new FakeFeatures();

    public final Map<String, TopicDescription> topics = new TreeMap<>();
    public final List<BrokerDescription> brokers =
            new ArrayList<>(List.of(new BrokerDescription(1, "here", 9092, null)));
    public final FakeAcls acls = new FakeAcls();
    public final FakeConfigs configs = new FakeConfigs();
    private final FakeQuotas quotas = new FakeQuotas();
    public final FakePartitions partitions = new FakePartitions(topics);
    public final FakeGroups groups = new FakeGroups();
    public final FakeTransactions transactions = new FakeTransactions();
    public final FakeJobs jobs = new FakeJobs();
    public final FakeUsers users = new FakeUsers();
    public final FakeMetadataStore store = new FakeMetadataStore();
    public final FakeLogs logs = new FakeLogs();
    public final FakeRules rules = new FakeRules();
    public final FakeAudits audits = new FakeAudits();
    public final List<CoordinatorDescription> coordinators = new ArrayList<>();
    public final Map<Integer, Probe> probes = new TreeMap<>();
    public boolean closed;

    public FakeAdmin topic(String name, int partitions) {
        List<PartitionDescription> described = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            described.add(new PartitionDescription(i, i == 2 ? -1 : 1, 7, List.of(1), List.of(1)));
        }
        topics.put(name, new TopicDescription(name, new Uuid(0, 1), name.startsWith("__"), described));
        configs.of(ConfigResource.topic(name));
        return this;
    }

    public void override(String topic, String key, String value) {
        configs.of(ConfigResource.topic(topic)).put(key, value);
    }

    @Override
    public CompletableFuture<List<TopicDescription>> topics() {
        return CompletableFuture.completedFuture(List.copyOf(topics.values()));
    }

    @Override
    public CompletableFuture<ClusterDescription> cluster() {
        return CompletableFuture.completedFuture(
                new ClusterDescription("c", 1, List.copyOf(brokers), List.copyOf(topics.values())));
    }

    @Override
    public CompletableFuture<Void> createTopic(NewTopic topic) {
        return result(() -> {
            if (topics.containsKey(topic.name())) {
                throw new ApiException(ErrorCode.TOPIC_ALREADY_EXISTS);
            }
            if (!topic.validateOnly()) {
                topic(topic.name(), Math.max(1, topic.partitions()));
                configs.of(ConfigResource.topic(topic.name())).putAll(topic.config());
            }
        });
    }

    @Override
    public CompletableFuture<Void> deleteTopic(String name) {
        return result(() -> {
            if (topics.remove(name) == null) {
                throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            }
        });
    }

    @Override
    public CompletableFuture<Void> addPartitions(String topic, int total, List<List<Integer>> assignment) {
        return result(() -> topic(topic, total));
    }

    @Override
    public CompletableFuture<Boolean> mayDescribe(String topic) {
        return CompletableFuture.completedFuture(!topic.equals("denied"));
    }

    @Override
    public AclAdmin acls() {
        return acls;
    }

    @Override
    public ConfigAdmin configs() {
        return configs;
    }

    @Override
    public QuotaAdmin quotas() {
        return quotas;
    }

    @Override
    public PartitionAdmin partitions() {
        return partitions;
    }

    @Override
    public GroupAdmin groups() {
        return groups;
    }

    @Override
    public TransactionAdmin transactions() {
        return transactions;
    }

    @Override
    public UserAdmin users() {
        return users;
    }

    @Override
    public MetadataAdmin metadataStore() {
        return store;
    }

    @Override
    public RuleAdmin rules() {
        return rules;
    }

    @Override
    public FeatureAdmin features() {
        return features;
    }

    @Override
    public TokenAdmin tokens() {
        throw new UnsupportedOperationException();
    }

    @Override
    public JobAdmin jobs() {
        return jobs;
    }

    @Override
    public CoordinatorAdmin coordinators() {
        return () -> CompletableFuture.completedFuture(PartialResult.complete(coordinators));
    }

    @Override
    public AuditAdmin audits() {
        return audits;
    }

    @Override
    public StrayAdmin strays() {
        throw new UnsupportedOperationException("the commands for strays are tested on simulated clusters");
    }

    @Override
    public LogAdmin logs() {
        return logs;
    }

    @Override
    public QueryAdmin queries() {
        return queries;
    }

    @Override
    public ProbeAdmin probes() {
        return broker -> CompletableFuture.completedFuture(
                probes.getOrDefault(broker.id(), new Probe.Answered(broker.id(), "c", 1, Map.of(), 0L, 1)));
    }

    @Override
    public void close() {
        closed = true;
    }

    private static CompletableFuture<Void> result(Runnable action) {
        Supplier<CompletableFuture<Void>> done = () -> CompletableFuture.completedFuture(null);
        try {
            action.run();
            return done.get();
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
