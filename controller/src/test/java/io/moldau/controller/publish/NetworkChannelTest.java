package io.moldau.controller.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The controller's connections to a fake broker, in virtual time. */
class NetworkChannelTest {

    private static final String LISTENER = "PLAINTEXT";
    private static final int TIMEOUT_MS = 1_000;

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final SimLoop loop = scheduler.loop("controller");
    private final FakeBroker broker = new FakeBroker(transport);
    private final NetworkChannel channel = new NetworkChannel(
            new Dialer(
                    transport,
                    scheduler.clock(),
                    loop,
                    new RpcOptions("1", TIMEOUT_MS, TIMEOUT_MS, 1, ConnectionOptions.defaults())),
            LISTENER);
    private final List<Integer> refused = new ArrayList<>();
    private final List<ApiMessage> responses = new ArrayList<>();

    private BrokerRegistration registration(long epoch) {
        return new BrokerRegistration(
                2,
                epoch,
                List.of(new Endpoint(LISTENER, SecurityProtocol.PLAINTEXT, "localhost", broker.port())),
                null);
    }

    private void connect(BrokerRegistration... live) {
        loop.call(() -> channel.connect(List.of(live), gone -> refused.add(gone.id())));
        scheduler.runReady();
    }

    private void send(int controllerEpoch) {
        loop.call(() -> channel.send(
                2,
                UpdateMetadataRequest.builder().controllerEpoch(controllerEpoch).build(),
                responses::add));
        scheduler.runReady();
    }

    private List<Integer> received() {
        return broker.received(ApiKey.UPDATE_METADATA).stream()
                .map(one -> ((UpdateMetadataRequest) one.request()).controllerEpoch())
                .toList();
    }

    private void answer(int which) {
        FakeBroker.Received one = broker.received(ApiKey.UPDATE_METADATA).get(which);
        one.connection()
                .loop()
                .execute(() ->
                        FakeBroker.answer(one, UpdateMetadataResponse.builder().build()));
        scheduler.runReady();
    }

    private void keepAnswersBack() {
        broker.on(ApiKey.UPDATE_METADATA, (request, header) -> null);
    }

    /** Kafka knows the state of a leader's recovery from 3.2 on. */
    @Test
    void aBrokerOfKafka28LearnsOfAnUncleanElection() {
        broker.on(
                ApiKey.LEADER_AND_ISR,
                0,
                5,
                (request, header) -> LeaderAndIsrResponse.builder().build());
        connect(registration(1));
        LeaderAndIsrPartitionState recovering = LeaderAndIsrPartitionState.builder()
                .leaderRecoveryState(LeaderRecoveryState.RECOVERING.id())
                .build();
        LeaderAndIsrRequest request = LeaderAndIsrRequest.builder()
                .topicStates(List.of(new LeaderAndIsrTopicState("t", new Uuid(1, 2), List.of(recovering))))
                .build();
        loop.call(() -> channel.send(2, request, responses::add));
        scheduler.runReady();
        assertThat(responses).hasSize(1);
    }

    @Test
    void requestsAreSentOneByOneInOrder() {
        keepAnswersBack();
        connect(registration(1));
        send(1);
        send(2);
        assertThat(received()).containsExactly(1);
        answer(0);
        assertThat(responses).hasSize(1);
        assertThat(received()).containsExactly(1, 2);
    }

    @Test
    void countsRequestsAndHowLongTheyWaited() {
        keepAnswersBack();
        connect(registration(1));
        send(1);
        send(2);
        ChannelMetrics.Requests counted =
                Objects.requireNonNull(channel.metrics().byBroker().get(2));
        assertThat(counted.waiting()).isEqualTo(1);
        scheduler.advance(7);
        answer(0);
        assertThat(counted.waiting()).isZero();
        answer(1);
        assertThat(counted.queueing().count()).isEqualTo(2);
        assertThat(counted.queueing().max()).isEqualTo(7_000);
        connect();
        assertThat(channel.metrics().byBroker()).isEmpty();
    }

    @Test
    void aRequestWithoutAnswerIsRepeatedBeforeAllOthers() {
        keepAnswersBack();
        connect(registration(1));
        send(1);
        send(2);
        transport.unplug(broker.port());
        scheduler.runReady();
        transport.plug(broker.port());
        scheduler.advance(BrokerConnection.RETRY_MS);
        assertThat(received()).containsExactly(1, 1);
        answer(1);
        assertThat(received()).containsExactly(1, 1, 2);
    }

    @Test
    void aRequestIsRepeatedUntilTheAclsOfItsBrokerAllowIt() {
        broker.on(
                ApiKey.UPDATE_METADATA,
                (request, header) ->
                        new UpdateMetadataResponse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code(), List.of(), false));
        connect(registration(1));
        send(1);
        send(2);
        keepAnswersBack();
        scheduler.advance(BrokerConnection.DENIED_RETRY_MS);
        answer(1);
        assertThat(received()).containsExactly(1, 1, 2);
        assertThat(responses).hasSize(1);
    }

    @Test
    void aRequestIsRepeatedAfterItsTimeout() {
        keepAnswersBack();
        connect(registration(1));
        send(1);
        scheduler.advance(TIMEOUT_MS + BrokerConnection.RETRY_MS);
        assertThat(received()).containsExactly(1, 1);
    }

    @Test
    void aNewRegistrationReceivesNoRequestForTheOldOne() {
        keepAnswersBack();
        connect(registration(1));
        send(1);
        send(2);
        connect(registration(7));
        send(3);
        assertThat(received()).containsExactly(1, 3);
        answer(1);
        assertThat(responses).hasSize(1);
    }

    @Test
    void theEndOfAProcessIsReportedAtOnce() {
        broker.on(
                ApiKey.UPDATE_METADATA,
                (request, header) -> UpdateMetadataResponse.builder().build());
        connect(registration(1));
        scheduler.advance(BrokerConnection.RETRY_MS);
        assertThat(refused).isEmpty();
        transport.unplug(broker.port());
        scheduler.runReady();
        assertThat(refused).containsExactly(2);
    }

    @Test
    void onlyConnectedBrokersReceiveRequests() {
        send(1);
        connect(registration(1));
        connect();
        send(2);
        scheduler.advance(10_000);
        assertThat(received()).isEmpty();
        assertThat(transport.connections()).isZero();
    }

    @Test
    void requestsForABrokerThatCannotBeReachedAreMerged() {
        transport.unplug(broker.port());
        connect(registration(1));
        for (int epoch = 0; epoch < 10 * Outbox.MERGE_BEYOND; epoch++) {
            send(epoch);
        }
        broker.on(
                ApiKey.UPDATE_METADATA,
                (request, header) -> UpdateMetadataResponse.builder().build());
        transport.plug(broker.port());
        scheduler.advance(BrokerConnection.RETRY_MS);
        assertThat(received()).hasSizeLessThanOrEqualTo(Outbox.MERGE_BEYOND).endsWith(10 * Outbox.MERGE_BEYOND - 1);
        assertThat(responses).hasSize(10 * Outbox.MERGE_BEYOND);
    }

    @Test
    void aProbeReportsWhetherConnectionsAreAccepted() {
        List<ProbeResult> onResult = new ArrayList<>();
        loop.call(() -> channel.probe(registration(1), onResult::add));
        scheduler.runReady();
        transport.unplug(broker.port());
        loop.call(() -> channel.probe(registration(1), onResult::add));
        scheduler.runReady();
        assertThat(onResult).containsExactly(ProbeResult.ACCEPTED, ProbeResult.REFUSED);
    }
}
