package io.moldau.chaos.cluster;

import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.awaitility.Awaitility;

/** The state of a cluster as an admin client reads it; waits for expected states and prints how long they take. */
final class ClusterView implements AutoCloseable {

    private static final int ATTEMPT_MS = 3_000;

    private final String test;
    private final Admin admin;

    /** A view with all present brokers of the cluster as bootstrap addresses. */
    ClusterView(String test, Cluster cluster) {
        this(test, cluster.admin());
    }

    /** A view through an admin client, which it closes. */
    ClusterView(String test, Admin admin) {
        this.test = test;
        this.admin = admin;
    }

    Admin admin() {
        return admin;
    }

    /** Creates a topic of one partition and waits until it has its leader and all replicas in sync. */
    TopicPartition create(String topic, List<Integer> replicas, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(configs)))
                .all()
                .get();
        TopicPartition partition = new TopicPartition(topic, 0);
        awaitState(partition, replicas.get(0), Set.copyOf(replicas));
        // Metadata may name a broker as the leader before that broker has received its LeaderAndIsr request. If it then
        // rejects a producer's first batch and accepts the second, as Kafka's brokers do, the first one stays out of
        // order.
        leaderEpoch(partition);
        return partition;
    }

    /** Waits until the partition has this leader and exactly these replicas in sync, and prints how long that took. */
    void awaitState(TopicPartition partition, int leader, Set<Integer> inSync) {
        awaitState(partition, Set.of(leader), inSync);
    }

    /**
     * Waits until the partition has one of these leaders and exactly these replicas in sync, and prints how long that
     * took.
     */
    void awaitState(TopicPartition partition, Set<Integer> leaders, Set<Integer> inSync) {
        long start = System.nanoTime();
        String[] seen = {"nothing"};
        try {
            await(partition + " led by one of " + leaders, () -> {
                TopicPartitionInfo info = describe(partition);
                Set<Integer> isr = ids(info.isr());
                seen[0] = "leader " + info.leader() + ", in sync " + isr;
                return info.leader() != null && leaders.contains(info.leader().id()) && isr.equals(inSync);
            });
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    partition + ": expected a leader of " + leaders + ", in sync " + inSync + ", last seen " + seen[0],
                    e);
        }
        System.out.printf(
                "%s waited for %s: %s after %d ms%n",
                test, partition, seen[0], (System.nanoTime() - start) / 1_000_000);
    }

    /** Waits until every partition of a topic has this many in-sync replicas. */
    void awaitInSync(String topic, int replicas) {
        await(
                topic + " in sync",
                () -> describe(topic).partitions().stream()
                        .allMatch(info -> info.isr().size() == replicas));
    }

    private static Set<Integer> ids(List<Node> nodes) {
        return new TreeSet<>(nodes.stream().map(Node::id).toList());
    }

    TopicDescription describe(String topic) throws Exception {
        return Objects.requireNonNull(
                admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
    }

    TopicPartitionInfo describe(TopicPartition partition) throws Exception {
        return describe(partition.topic()).partitions().get(partition.partition());
    }

    /** Elects the preferred leader of each partition; retries while the client does not know the present controller. */
    void electPreferred(Set<TopicPartition> partitions) {
        await("preferred leaders of " + partitions, () -> {
            for (Optional<Throwable> error : admin.electLeaders(ElectionType.PREFERRED, partitions)
                    .partitions()
                    .get()
                    .values()) {
                if (error.isPresent() && !(error.get() instanceof ElectionNotNeededException)) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Asks again after a short time: Kafka's admin client waits for the leader that it was told first, even if dead. */
    int leaderEpoch(TopicPartition partition) {
        int[] epoch = new int[1];
        await("a response of the leader of " + partition, () -> {
            epoch[0] = admin.listOffsets(
                            Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions().timeoutMs(ATTEMPT_MS))
                    .partitionResult(partition)
                    .get()
                    .leaderEpoch()
                    .orElseThrow();
            return true;
        });
        return epoch[0];
    }

    /** The broker that metadata names as the controller. */
    int controller() throws Exception {
        return admin.describeCluster().controller().get().id();
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
    }

    /** A condition; an exception, as while brokers are down, counts as false. */
    interface Condition {
        boolean holds() throws Exception;
    }

    static void await(String what, Condition condition) {
        Awaitility.await(what)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(condition::holds);
    }
}
