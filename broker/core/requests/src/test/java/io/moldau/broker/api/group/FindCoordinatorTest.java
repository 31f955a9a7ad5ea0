package io.moldau.broker.api.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorLookup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.security.acl.Access;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.FindCoordinatorResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class FindCoordinatorTest {

    private final OneBroker broker = new OneBroker(Map.of("offsets.topic.num.partitions", "4"));
    private final GroupCoordinatorLookup lookup = new GroupCoordinatorLookup(broker.metadata::image);
    private final TransactionCoordinatorLookup transactions =
            new TransactionCoordinatorLookup(broker.metadata::image, broker.followFeatures()::coordinatesTransactions);
    private final FindCoordinatorHandler handler = new FindCoordinatorHandler(
            broker.metadata::image,
            lookup,
            new AutoCreation(
                    broker.config.topicCreation(), broker.controller, broker.forwarder, broker.metadata::image),
            transactions);

    private FindCoordinatorResponse find(int version, int type, String... keys) {
        FindCoordinatorResponse response = handler.answer(
                Access.UNRESTRICTED,
                FindCoordinatorRequest.builder()
                        .keyType((byte) type)
                        .key(keys[0])
                        .coordinatorKeys(List.of(keys))
                        .build(),
                version,
                OneBroker.LISTENER);
        broker.scheduler.runReady();
        return response;
    }

    private static ErrorCode error(FindCoordinatorResponse response) {
        return ErrorCode.of(response.errorCode());
    }

    @Test
    void theFirstRequestCreatesTheTopic() {
        assertThat(error(find(0, 0, "group"))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        FindCoordinatorResponse found = find(0, 0, "group");

        assertThat(error(found)).isEqualTo(ErrorCode.NONE);
        assertThat(found.nodeId()).isEqualTo(1);
        assertThat(found.host() + ":" + found.port()).isEqualTo("h:9092");
        assertThat(Objects.requireNonNull(broker.metadata.image().topic(InternalTopics.OFFSETS))
                        .partitions())
                .hasSize(4);
    }

    @Test
    void theTopicIsNotCreatedBeforeTheClusterIsKnown() {
        AutoCreation creation = new AutoCreation(
                broker.config.topicCreation(), broker.controller, broker.forwarder, () -> MetadataImage.EMPTY);
        assertThat(creation.requestOffsets()).isFalse();
        broker.scheduler.runReady();
        assertThat(broker.metadata.image().topics()).isEmpty();
    }

    @Test
    void oneResponseHasManyCoordinators() {
        find(4, 0, "a");

        assertThat(find(4, 0, "a", "b").coordinators())
                .extracting(FindCoordinatorResponse.Coordinator::key)
                .containsExactly("a", "b");
    }

    @Test
    void unknownKeyTypesAreRefused() {
        assertThat(find(1, 2, "share").errorMessage()).isEqualTo("there are no coordinators of type 2");
    }

    /** Has a broker join, as it registers: early versions of Moldau coordinated no transactions. */
    private void join(int id, boolean early) {
        Endpoint endpoint = new Endpoint(OneBroker.LISTENER, SecurityProtocol.PLAINTEXT, "h" + id, 9092);
        String registration = new String(new BrokerNode(List.of(endpoint), null, -1, 0).encode(), UTF_8);
        byte[] bytes = (early ? registration.replaceFirst("}$", ",\"moldau_transactions\":false}") : registration)
                .getBytes(UTF_8);
        broker.loop.call(() -> broker.store.commit(
                List.of(StoreOp.create(StorePaths.broker(id), bytes)),
                outcome -> assertThat(outcome.isDone()).isTrue()));
        broker.scheduler.runReady();
    }

    private void createTransactions(int leader) {
        broker.loop.call(() -> broker.controller.createTopics(
                List.of(new NewTopic(InternalTopics.TRANSACTIONS, -1, -1, Map.of(0, List.of(leader)), Map.of())),
                false,
                created -> {}));
        broker.scheduler.runReady();
    }

    @Test
    void theFirstProducerHasTheTopicOfTransactionsCreated() {
        assertThat(error(find(1, 1, "producer"))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        FindCoordinatorResponse found = find(1, 1, "producer");

        assertThat(error(found)).isEqualTo(ErrorCode.NONE);
        assertThat(found.nodeId()).isEqualTo(1);
        assertThat(Objects.requireNonNull(broker.metadata.image().topic(InternalTopics.TRANSACTIONS))
                        .partitions())
                .hasSize(50);
    }

    @Test
    void theLeaderOfItsPartitionCoordinatesATransactionalId() {
        join(2, false);
        createTransactions(2);
        assertThat(find(1, 1, "producer").host()).isEqualTo("h2");
    }

    @Test
    void producersWaitWhileAnEarlyVersionLeadsTheirTransactions() {
        join(2, true);
        createTransactions(2);
        assertThat(error(find(1, 1, "producer"))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    /** Kafka's tools compute the partition with the same rule. */
    @Test
    void groupsHaveTheSamePartitionAsInKafka() {
        find(0, 0, "group");

        assertThat(List.of("group", "polygenelubricants", "").stream()
                        .map(lookup::partitionOf)
                        .map(Objects::toString))
                .containsExactly("__consumer_offsets-3", "__consumer_offsets-0", "__consumer_offsets-0");
    }

    @Test
    void withKafkasPropertiesAnInternalTopicWaitsForAllItsReplicas() {
        OneBroker one = new OneBroker(Map.of(
                "zookeeper.connect", "z:2181",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1"));
        AutoCreation creation =
                new AutoCreation(one.config.topicCreation(), one.controller, one.forwarder, one.metadata::image);

        creation.requestOffsets();
        creation.requestTransactions();
        one.scheduler.runReady();

        assertThat(one.metadata.image().topic(InternalTopics.OFFSETS)).isNull();
        assertThat(one.stored.of(ConfigEntity.topic(InternalTopics.TRANSACTIONS)))
                .containsEntry("min.insync.replicas", "1")
                .containsEntry("compression.type", "uncompressed");
    }
}
