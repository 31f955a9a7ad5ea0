package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.http.Health.State;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarm.Level;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthTest {

    private State state = new State(1, List.of("the broker is opening its logs: 3 of 10 are open"), 3, 10);
    private final Health health = new Health(() -> state);

    @Test
    void aStartingBrokerIsLiveButNotReadyAndReportsItsProgress() throws IOException {
        assertThat(health.get(Query.parse("/health/live")).status()).isEqualTo(HttpResponseStatus.OK);

        Reply ready = health.get(Query.parse("/health/ready"));

        assertThat(ready.status()).isEqualTo(HttpResponseStatus.SERVICE_UNAVAILABLE);
        assertThat(text(ready))
                .isEqualTo(
                        "{\"ready\":false,\"broker\":1,"
                                + "\"reasons\":[\"the broker is opening its logs: 3 of 10 are open\"],\"opened_logs\":3,\"logs\":10}\n");
    }

    @Test
    void aBrokerWithoutReasonsAgainstItIsReady() {
        state = new State(1, List.of(), 10, 10);

        assertThat(health.get(Query.parse("/health/ready")).status()).isEqualTo(HttpResponseStatus.OK);
    }

    @Test
    void aWarningIsShownAndLeavesTheBrokerReady() throws IOException {
        raise(Level.WARNING);

        Reply ready = health.get(Query.parse("/health/ready"));

        assertThat(ready.status()).isEqualTo(HttpResponseStatus.OK);
        assertThat(text(ready))
                .contains("\"reasons\":[]")
                .contains("{\"name\":\"fire\",\"level\":\"warning\",\"problem\":\"it burns\",\"remedy\":\"Act.\"}");
    }

    @Test
    void anAlarmCanMakeALiveBrokerUnready() throws IOException {
        raise(Level.UNREADY);

        Reply ready = health.get(Query.parse("/health/ready"));

        assertThat(ready.status()).isEqualTo(HttpResponseStatus.SERVICE_UNAVAILABLE);
        assertThat(text(ready)).contains("\"reasons\":[\"it burns. Act.\"]");
        assertThat(health.get(Query.parse("/health/live")).status()).isEqualTo(HttpResponseStatus.OK);
    }

    @Test
    void aBrokerThatNeedsARestartIsNeitherLiveNorReady() throws IOException {
        raise(Level.RESTART);

        Reply live = health.get(Query.parse("/health/live"));

        assertThat(live.status()).isEqualTo(HttpResponseStatus.SERVICE_UNAVAILABLE);
        assertThat(text(live)).isEqualTo("{\"live\":false,\"reasons\":[\"it burns. Act.\"]}\n");
        assertThat(health.get(Query.parse("/health/ready")).status()).isEqualTo(HttpResponseStatus.SERVICE_UNAVAILABLE);
    }

    private void raise(Level level) {
        state = new State(1, List.of(), 10, 10, List.of(new Alarm("fire", level, "it burns", "Act.")));
    }

    private static String text(Reply reply) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        reply.body().writeTo(out);
        return out.toString(StandardCharsets.UTF_8);
    }
}
