package io.moldau.admin;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Administers a cluster. Safe from any thread. Each result fails with {@link io.moldau.protocol.api.ApiException} when
 * the cluster returns an error, and with {@link UnreachableException} when no broker answers in time.
 */
public interface Admin extends AutoCloseable {

    /** Every topic, sorted by name, including internal ones. */
    CompletableFuture<List<TopicDescription>> topics();

    /** The live brokers, the controller, and every topic. */
    CompletableFuture<ClusterDescription> cluster();

    /**
     * Creates a topic. Completes when the controller has stored it; the election of its leaders may take a moment
     * longer.
     */
    CompletableFuture<Void> createTopic(NewTopic topic);

    /** Deletes a topic with all its records. */
    CompletableFuture<Void> deleteTopic(String name);

    /**
     * Adds partitions to a topic. From then on records with a key may go to other partitions than before.
     *
     * @param total the new number of partitions, larger than the current one
     * @param assignment the brokers of each new partition, the preferred leader first; empty if the cluster chooses
     */
    CompletableFuture<Void> addPartitions(String topic, int total, List<List<Integer>> assignment);

    /** The configuration of topics and brokers; usable until this client is closed. */
    ConfigAdmin configs();

    /** The quotas of clients; usable until this client is closed. */
    QuotaAdmin quotas();

    /** The cluster's ACLs; usable until this client is closed. */
    AclAdmin acls();

    /** Whether this client may describe a topic of this name. If not, {@link #topics} omits it even if it exists. */
    CompletableFuture<Boolean> mayDescribe(String topic);

    /** The placement and leadership of partitions; usable until this client is closed. */
    PartitionAdmin partitions();

    /** The cluster's consumer groups; usable until this client is closed. */
    GroupAdmin groups();

    /** The cluster's transactions; usable until this client is closed. */
    TransactionAdmin transactions();

    /** The SCRAM credentials of the cluster's users; usable until this client is closed. */
    UserAdmin users();

    /** The cluster's rules and invariants; usable until this client is closed. */
    RuleAdmin rules();

    /** The cluster's background work; usable until this client is closed. */
    JobAdmin jobs();

    /** The cluster's delegation tokens; usable until this client is closed. */
    TokenAdmin tokens();

    /** The store of the cluster's metadata; usable until this client is closed. */
    MetadataAdmin metadataStore();

    /** The cluster's coordinators; usable until this client is closed. */
    CoordinatorAdmin coordinators();

    /** The logs of the cluster's partitions; usable until this client is closed. */
    LogAdmin logs();

    /** The cluster's relations; usable until this client is closed. */
    QueryAdmin queries();

    /** Audits and repairs of replicas. */
    AuditAdmin audits();

    /**
     * The version of Moldau that a broker runs. Never fails: empty for a Kafka broker, and for one that does not say within
     * a second.
     */
    default CompletableFuture<Optional<String>> version(int broker) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** The logs that no replica uses; usable until this client is closed. */
    default StrayAdmin strays() {
        throw new UnsupportedOperationException("this client does not know strays");
    }

    /** What the brokers' bucket has; usable until this client is closed. */
    default RemoteAdmin remote() {
        throw new UnsupportedOperationException("this client does not know buckets");
    }

    /** The levels of the cluster's features; usable until this client is closed. */
    default FeatureAdmin features() {
        throw new UnsupportedOperationException("this client does not know features");
    }

    /** Connections to single brokers; usable until this client is closed. */
    ProbeAdmin probes();

    /**
     * The method of version 0.1.0.
     *
     * @deprecated use {@link #addPartitions(String, int, List)}
     */
    @Deprecated(since = "0.3.0")
    default CompletableFuture<Void> addPartitions(String topic, int total) {
        return addPartitions(topic, total, List.of());
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated use {@link ConfigAdmin#describe(ConfigResource)}
     */
    @Deprecated(since = "0.3.0")
    default CompletableFuture<List<ConfigValue>> topicConfig(String topic) {
        return configs().describe(ConfigResource.topic(topic));
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated use {@link ConfigAdmin#minInSyncReplicas}
     */
    @Deprecated(since = "0.3.0")
    default CompletableFuture<Map<String, Integer>> minInSyncReplicas(List<String> topics) {
        return configs().minInSyncReplicas(topics);
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated use {@link ConfigAdmin#alter}
     */
    @Deprecated(since = "0.3.0")
    default CompletableFuture<Void> alterTopicConfig(String topic, Map<String, String> set, Set<String> unset) {
        return configs().alter(ConfigResource.topic(topic), set, unset);
    }

    /** Cancels requests in flight and closes the connections. */
    @Override
    void close();
}
