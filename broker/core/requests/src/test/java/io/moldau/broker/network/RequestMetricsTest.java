package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {

    private final Timeline scheduler = new Timeline();
    private final List<Request> received = new ArrayList<>();
    private final ServedHandlers broker = new ServedHandlers(scheduler, new ApiHandler<HeartbeatRequest>() {
        @Override
        public ApiKey api() {
            return ApiKey.HEARTBEAT;
        }

        @Override
        public void handle(Request request, HeartbeatRequest message) {
            received.add(request);
        }
    });

    private void passMs(int ms) {
        scheduler.clock().advance(ms);
    }

    private void onLoop(Request request, Runnable task) {
        request.loop().execute(task);
        scheduler.runReady();
    }

    private RequestMetrics heartbeats() {
        return Objects.requireNonNull(broker.server().metrics().get(0).named("Heartbeat"));
    }

    private long micros(RequestMetric metric) {
        return heartbeats().of(metric).sum();
    }

    @Test
    void measuresWorkAndWaitingApart() {
        var unused = broker.ask(HeartbeatRequest.builder().build(), 4, HeartbeatResponse.class);
        Request request = received.get(0);
        passMs(3);
        onLoop(request, request::parked);
        passMs(5);
        onLoop(
                request,
                () -> request.respond(HeartbeatResponse.builder()
                        .errorCode(ErrorCode.REBALANCE_IN_PROGRESS.code())
                        .build()));
        assertThat(micros(RequestMetric.LOCAL_TIME)).isEqualTo(3_000);
        assertThat(micros(RequestMetric.REMOTE_TIME)).isEqualTo(5_000);
        assertThat(micros(RequestMetric.TOTAL_TIME)).isEqualTo(8_000);
        assertThat(heartbeats().version(4)).isEqualTo(1);
        assertThat(heartbeats().error(ErrorCode.REBALANCE_IN_PROGRESS)).isEqualTo(1);
        assertThat(heartbeats().error(ErrorCode.NONE)).isZero();
    }

    @Test
    void countsTheTimeBehindEarlierRequestsAsQueueing() {
        var first = broker.ask(HeartbeatRequest.builder().build(), 4, HeartbeatResponse.class);
        var second = broker.ask(HeartbeatRequest.builder().build(), 4, HeartbeatResponse.class);
        passMs(7);
        onLoop(
                received.get(0),
                () -> received.get(0).respond(HeartbeatResponse.builder().build()));
        onLoop(
                received.get(1),
                () -> received.get(1).respond(HeartbeatResponse.builder().build()));
        assertThat(first.isThere() && second.isThere()).isTrue();
        assertThat(micros(RequestMetric.REQUEST_QUEUE_TIME)).isEqualTo(7_000);
        assertThat(micros(RequestMetric.TOTAL_TIME)).isEqualTo(14_000);
    }
}
