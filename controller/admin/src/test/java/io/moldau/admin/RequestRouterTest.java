package io.moldau.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.LogAdmin.ReplicaBatches;
import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ListGroupsResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestRouterTest {

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final Map<Integer, FakeBroker> brokers = new TreeMap<>();
    private GroupAdmin groups;
    private LogAdmin logs;
    private ConfigAdmin configs;

    @BeforeEach
    void startBrokers() {
        for (int id = 1; id <= 3; id++) {
            int coordinator = id;
            brokers.put(
                    id,
                    new FakeBroker(transport)
                            .on(ApiKey.METADATA, (request, header) -> metadata())
                            .on(ApiKey.LIST_GROUPS, (request, header) -> coordinated("of-" + coordinator)));
        }
        connect(7, broker(1));
    }

    private void connect(int seed, FakeBroker... bootstrap) {
        String addresses = Arrays.stream(bootstrap)
                .map(broker -> "localhost:" + broker.port())
                .collect(Collectors.joining(","));
        ClientConfig config = ClientConfig.of(
                Map.of("bootstrap.servers", addresses, "client.id", "c", "request.timeout.ms", "10000"));
        ClusterClient client = new ClusterClient(
                config, false, transport, scheduler.loop("client"), scheduler.clock(), new Random(seed));
        RequestRouter router = new RequestRouter(client, scheduler.clock(), config);
        groups = new ClusterGroups(router);
        logs = new ClusterLogs(router);
        configs = new ClusterConfigs(router);
    }

    private FakeBroker broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private MetadataResponse metadata() {
        return MetadataResponse.builder()
                .clusterId("cluster")
                .controllerId(1)
                .brokers(brokers.entrySet().stream()
                        .map(broker -> new MetadataResponseBroker(
                                broker.getKey(), "localhost", broker.getValue().port(), null))
                        .toList())
                .build();
    }

    private static ListGroupsResponse coordinated(String group) {
        return ListGroupsResponse.builder()
                .groups(List.of(ListedGroup.builder().groupId(group).build()))
                .build();
    }

    private static List<String> names(PartialResult<List<GroupListing>> answers) {
        return answers.found().stream().map(GroupListing::group).toList();
    }

    private PartialResult<List<GroupListing>> list(long limitMs) {
        CompletableFuture<PartialResult<List<GroupListing>>> answers = groups.list();
        scheduler.advanceUntil(answers::isDone, limitMs);
        return answers.join();
    }

    @Test
    void listsWhatEveryBrokerHas() {
        assertThat(names(list(0))).containsExactly("of-1", "of-2", "of-3");
        assertThat(list(0).missing()).isEmpty();
    }

    @Test
    void namesTheBrokersThatHangOrAreGone() {
        broker(2).on(ApiKey.LIST_GROUPS, (request, header) -> null);
        transport.unplug(broker(3).port());

        PartialResult<List<GroupListing>> partial = list(5_000);

        assertThat(names(partial)).containsExactly("of-1");
        assertThat(partial.missing()).containsOnlyKeys(2, 3);
        assertThat(partial.missing().get(2)).isEqualTo("broker 2 does not answer: no response in time");
        assertThatThrownBy(partial::all)
                .hasMessageContaining("broker 2 does not")
                .hasMessageContaining("broker 3 does not");
    }

    @Test
    void asksTheSuccessorsOfABrokerThatDies() {
        transport.unplug(broker(3).port());
        CompletableFuture<PartialResult<List<GroupListing>>> answers = groups.list();
        scheduler.advance(1_000);
        assertThat(answers).isNotDone();

        brokers.remove(3);
        broker(2).on(ApiKey.LIST_GROUPS, (request, header) -> coordinated("of-3"));
        scheduler.advance(1_000);

        assertThat(names(answers.join())).containsExactly("of-1", "of-3");
        assertThat(answers.join().missing()).isEmpty();
    }

    @Test
    void anErrorThatDoesNotPassFailsTheWhole() {
        broker(2)
                .on(
                        ApiKey.LIST_GROUPS,
                        (request, header) -> ListGroupsResponse.builder()
                                .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
                                .build());

        CompletableFuture<?> answers = groups.list();
        scheduler.runReady();

        assertThat(answers).isCompletedExceptionally();
    }

    /** The client asks any broker who the others are; one that hangs must not hold up the list. */
    @Test
    void asksAnotherBrokerForTheMetadataWhenOneHangs() {
        list(0);
        broker(1).on(ApiKey.METADATA, (request, header) -> null).on(ApiKey.LIST_GROUPS, (request, header) -> null);

        assertThat(names(list(6_000))).containsExactly("of-2", "of-3");
    }

    /** The system accepts connections for a process that hangs. */
    @Test
    void aBootstrapServerThatHangsHoldsUpNoRequest() {
        FakeBroker hanging = new FakeBroker(transport).on(ApiKey.API_VERSIONS, (request, header) -> null);
        broker(2).on(ApiKey.FETCH, (request, header) -> FetchResponse.builder().build());
        // The first choices of neighbouring seeds are alike.
        for (int seed : new Random(1).ints(20).toArray()) {
            connect(seed, hanging, broker(1));
            assertThat(names(list(2_000))).hasSize(3);

            connect(seed, hanging, broker(1));
            var batches = logs.batches(2, Map.of(), 1, 0);
            scheduler.advanceUntil(batches::isDone, 2_000);
            assertThat(batches.join()).isEmpty();
        }
    }

    /** An operator may mistype the id. After a timeout the request could have succeeded. */
    @Test
    void aRequestForABrokerOutsideTheClusterSoonFailsAsNotSent() {
        var changed = configs.alter(ConfigResource.broker(9), Map.of("log.cleaner.threads", "2"), Set.of());

        scheduler.advanceUntil(changed::isDone, 6_000);

        assertThatThrownBy(changed::join)
                .hasMessageContaining("the cluster has had no broker 9 for 5000 ms")
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.NETWORK_EXCEPTION));
    }

    /** A follower that lags refuses an offset that it does not have yet. */
    @Test
    void aReplicaThatCannotBeReadHidesNoOther() {
        broker(2)
                .on(
                        ApiKey.FETCH,
                        (request, header) -> FetchResponse.builder()
                                .responses(List.of(FetchableTopicResponse.builder()
                                        .topic("orders")
                                        .partitions(List.of(
                                                PartitionData.builder()
                                                        .partitionIndex(0)
                                                        .errorCode(ErrorCode.OFFSET_OUT_OF_RANGE.code())
                                                        .build(),
                                                PartitionData.builder()
                                                        .partitionIndex(1)
                                                        .highWatermark(5)
                                                        .build()))
                                        .build()))
                                .build());
        TopicPartition readable = new TopicPartition("orders", 1);

        var batches = logs.batches(2, Map.of(new TopicPartition("orders", 0), 9L, readable, 5L), 1, 0);
        scheduler.advanceUntil(batches::isDone, 0);

        assertThat(batches.join()).isEqualTo(Map.of(readable, new ReplicaBatches(5, List.of())));
    }

    @Test
    void aChangeIsSentOnceToABrokerThatResponds() {
        FakeBroker hanging = new FakeBroker(transport).on(ApiKey.API_VERSIONS, (request, header) -> null);
        List<ApiMessage> changes = new ArrayList<>();
        brokers.values()
                .forEach(broker -> broker.on(ApiKey.INCREMENTAL_ALTER_CONFIGS, (request, header) -> {
                    changes.add(request);
                    return null;
                }));
        for (int seed : new Random(1).ints(10).toArray()) {
            changes.clear();
            connect(seed, hanging, broker(1), broker(2));
            var changed = configs.alter(ConfigResource.topic("orders"), Map.of("retention.ms", "5"), Set.of());
            scheduler.advance(3_000);
            assertThat(changes).as("while the broker is slow").hasSize(1);

            brokers.values().stream()
                    .flatMap(broker -> broker.received(ApiKey.INCREMENTAL_ALTER_CONFIGS).stream())
                    .map(FakeBroker.Received::connection)
                    .forEach(connection -> connection.loop().execute(connection::close));
            scheduler.advance(3_000);
            assertThat(changes).as("after a disconnect").hasSize(1);
            assertThat(changed).isCompletedExceptionally();
        }
    }
}
