package io.moldau.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AllocateProducerIdsRequest;
import io.moldau.protocol.message.AllocateProducerIdsResponse;
import io.moldau.protocol.message.ApiMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ControllerChannelTest {

    private final ControlFixture broker = new ControlFixture();
    private final List<Optional<ApiMessage>> answers = new ArrayList<>();

    private void send(long timeoutMs) {
        ControllerCall call = ControllerCall.of(
                AllocateProducerIdsRequest.builder().brokerId(1).build());
        broker.loop.call(() -> broker.link.send(call, timeoutMs, answers::add));
        broker.scheduler.runReady();
    }

    private static AllocateProducerIdsResponse block(ErrorCode error) {
        return AllocateProducerIdsResponse.builder().errorCode(error.code()).build();
    }

    @Test
    void requestsWaitForAController() {
        broker.two.on(ApiKey.ALLOCATE_PRODUCER_IDS, (request, header) -> block(ErrorCode.NONE));
        send(ControllerChannel.NO_TIMEOUT);
        broker.scheduler.advance(60_000);
        assertThat(answers).isEmpty();
        broker.elect(2);
        assertThat(answers).hasSize(1).allMatch(Optional::isPresent);
    }

    @Test
    void aRequestTimesOut() {
        send(5_000);
        broker.scheduler.advance(5_000);
        assertThat(answers).containsExactly(Optional.empty());
        broker.elect(2);
        broker.scheduler.advance(60_000);
        assertThat(answers).hasSize(1);
    }

    @Test
    void aRequestGoesToTheNextControllerAfterNotController() {
        broker.two.on(ApiKey.ALLOCATE_PRODUCER_IDS, (request, header) -> block(ErrorCode.NOT_CONTROLLER));
        broker.three.on(ApiKey.ALLOCATE_PRODUCER_IDS, (request, header) -> block(ErrorCode.NONE));
        broker.elect(2);
        send(ControllerChannel.NO_TIMEOUT);
        assertThat(answers).isEmpty();
        broker.elect(3);
        broker.scheduler.advance(ControllerChannel.RETRY_MS);
        assertThat(answers).hasSize(1);
        assertThat(broker.three.received(ApiKey.ALLOCATE_PRODUCER_IDS)).hasSize(1);
    }

    @Test
    void aRequestInFlightIsRetriedAfterADisconnect() {
        broker.two.on(ApiKey.ALLOCATE_PRODUCER_IDS, (request, header) -> null);
        broker.elect(2);
        send(ControllerChannel.NO_TIMEOUT);
        broker.scheduler.advance(ControllerChannel.RETRY_MS);
        broker.transport.unplug(broker.two.port());
        broker.scheduler.runReady();
        assertThat(broker.refused).containsExactly(2);
        broker.two.on(ApiKey.ALLOCATE_PRODUCER_IDS, (request, header) -> block(ErrorCode.NONE));
        broker.transport.plug(broker.two.port());
        broker.scheduler.advance(3 * ControllerChannel.RETRY_MS);
        assertThat(answers).hasSize(1);
    }

    @Test
    void aControllerThatNeverAcceptedAConnectionIsNotSuspected() {
        broker.transport.unplug(broker.two.port());
        broker.elect(2);
        broker.scheduler.advance(1_000);
        assertThat(broker.refused).isEmpty();
    }

    @Test
    void theControllerInTheSameProcessReceivesRequestsDirectly() {
        broker.elect(ControlFixture.BROKER);
        send(ControllerChannel.NO_TIMEOUT);
        assertThat(broker.requestsToThisBroker).hasSize(1);
        assertThat(broker.transport.connections()).isZero();
    }

    @Test
    void aClosedChannelSendsNothing() {
        broker.elect(2);
        broker.loop.call(broker.link::close);
        send(ControllerChannel.NO_TIMEOUT);
        broker.elect(3);
        broker.scheduler.advance(1_000);
        assertThat(broker.transport.connections()).isZero();
        assertThat(answers).isEmpty();
    }
}
