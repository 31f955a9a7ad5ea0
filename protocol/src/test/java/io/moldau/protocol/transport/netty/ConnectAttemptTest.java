package io.moldau.protocol.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.transport.ConnectionRefusedException;
import java.net.ConnectException;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The failure of a name with several addresses. A refusal lets the controller replace a leader at once. */
class ConnectAttemptTest {
    private final Throwable refused = new ConnectException("Connection refused");
    private final Throwable unreachable = new SocketException("Network is unreachable");

    @Test
    void aRefusalCountsWhicheverAddressHasIt() {
        assertThat(ConnectAttempt.failure("b:1", List.of(refused, unreachable)))
                .isInstanceOf(ConnectionRefusedException.class);
        assertThat(ConnectAttempt.failure("b:1", List.of(unreachable, refused)))
                .isInstanceOf(ConnectionRefusedException.class);
    }

    @Test
    void aHostThatNoAddressReachesHasNotRefused() {
        assertThat(ConnectAttempt.failure("b:1", List.of(new ConnectException("connection timed out"), unreachable)))
                .isNotInstanceOf(ConnectionRefusedException.class)
                .hasCause(unreachable);
    }
}
