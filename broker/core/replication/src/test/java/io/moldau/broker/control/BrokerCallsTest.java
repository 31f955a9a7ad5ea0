package io.moldau.broker.control;

import static io.moldau.broker.control.ControlFixture.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.runtime.SimLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BrokerCallsTest {
    private static final int PEER = 2;
    private static final MetadataRequest REQUEST = new MetadataRequest(List.of(), false, false, false);

    private final ControlFixture cluster = new ControlFixture();
    private final Map<Integer, HostPort> addresses = new HashMap<>();
    private final Peers peers = new Peers(cluster.dialer, addresses::get, new SplittableRandom(1));
    private final BrokerCalls calls = new BrokerCalls(peers);
    private final List<MetadataResponse> responses = new ArrayList<>();
    private final List<RpcFailure> failures = new ArrayList<>();

    @Test
    void aCallGoesToTheLatestAddress() {
        for (FakeBroker broker : List.of(cluster.two, cluster.two, cluster.three)) {
            answersAt(broker);
            send(cluster.loop, calls);
        }
        assertThat(responses).hasSize(3);
        assertThat(cluster.two.received(ApiKey.API_VERSIONS)).as("handshakes").hasSize(1);
        assertThat(cluster.three.received(ApiKey.METADATA)).hasSize(1);
    }

    @Test
    void aBrokerWithoutAnAddressFailsAtOnce() {
        cluster.loop.call(() -> {
            calls.send(PEER, REQUEST, MetadataResponse.class, TIMEOUT_MS, responses::add, failures::add);
            assertThat(failures).containsExactly(BrokerCalls.NOT_LIVE);
        });
    }

    @Test
    void aSilentBrokerFailsAfterTheTimeout() {
        hangsAt(cluster.two);
        send(cluster.loop, calls);
        cluster.scheduler.advance(TIMEOUT_MS - 1);
        assertThat(failures).isEmpty();
        cluster.scheduler.advance(TIMEOUT_MS);
        assertThat(failures).extracting(RpcFailure::kind).containsExactly(RpcFailure.Kind.TIMEOUT);
    }

    @Test
    void eachCallerHasItsOwnConnectionAndCanOpenItAgain() {
        hangsAt(cluster.two);
        send(cluster.loop, calls);
        send(cluster.loop, new BrokerCalls(peers));
        cluster.loop.call(calls::disconnect);
        answersAt(cluster.two);
        send(cluster.loop, calls);
        assertThat(failures).hasSize(1).doesNotContain(BrokerCalls.NOT_LIVE);
        assertThat(responses).hasSize(1);
    }

    @Test
    void aCallerChoosesItsLoopAndItsLimits() {
        hangsAt(cluster.two);
        SimLoop other = cluster.scheduler.loop("other");
        Peers chosen = peers.on(other).withLimits(300, 1);
        BrokerCalls oneAtATime = new BrokerCalls(chosen);
        send(other, oneAtATime);
        send(other, oneAtATime);
        assertThat(cluster.two.received(ApiKey.METADATA)).hasSize(1);
        assertThat(chosen.loop()).isSameAs(other);
        assertThat(chosen.timeoutMs()).isEqualTo(300);
    }

    @Test
    void aFanOutAsksEachLeaderOnceAndWaitsForAll() {
        createTopicLedBy(3, 2, 3);
        List<TopicPartition> ids =
                IntStream.range(0, 4).mapToObj(i -> new TopicPartition("t", i)).toList();
        Map<Integer, Runnable> asked = new LinkedHashMap<>();
        Map<TopicPartition, String> results = new HashMap<>();
        BrokerCalls.LeaderCall<String> call = (leader, led, done) -> asked.put(
                leader,
                () -> done.accept(led.stream().map(id -> id + " at " + leader).toList()));

        cluster.loop.call(() -> calls.toLeaders(cluster.metadata.image(), ids, call, results::putAll));

        assertThat(asked.keySet()).containsExactly(-1, 2, 3);
        for (Runnable answer : asked.values()) {
            assertThat(results).isEmpty();
            cluster.loop.call(answer);
        }
        assertThat(ids.stream().map(results::get)).containsExactly("t-0 at 3", "t-1 at 2", "t-2 at 3", "t-3 at -1");
    }

    private void createTopicLedBy(int... leaders) {
        List<UpdateMetadataPartitionState> partitions = IntStream.range(0, leaders.length)
                .mapToObj(i -> UpdateMetadataPartitionState.builder()
                        .partitionIndex(i)
                        .leader(leaders[i])
                        .build())
                .toList();
        UpdateMetadataRequest update = UpdateMetadataRequest.builder()
                .controllerEpoch(1)
                .brokerEpoch(ControlFixture.EPOCH)
                .topicStates(List.of(UpdateMetadataTopicState.builder()
                        .topicName("t")
                        .partitionStates(partitions)
                        .build()))
                .build();
        cluster.loop.call(() -> cluster.metadata.apply(update));
    }

    private void answersAt(FakeBroker broker) {
        broker.on(
                ApiKey.METADATA, (request, header) -> MetadataResponse.builder().build());
        addresses.put(PEER, new HostPort("localhost", broker.port()));
    }

    private void hangsAt(FakeBroker broker) {
        broker.on(ApiKey.METADATA, (request, header) -> null);
        addresses.put(PEER, new HostPort("localhost", broker.port()));
    }

    private void send(SimLoop loop, BrokerCalls caller) {
        loop.call(() -> caller.send(PEER, REQUEST, MetadataResponse.class, TIMEOUT_MS, responses::add, failures::add));
        cluster.scheduler.runReady();
    }
}
