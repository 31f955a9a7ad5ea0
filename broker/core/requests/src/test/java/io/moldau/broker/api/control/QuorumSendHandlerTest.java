package io.moldau.broker.api.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.config.AuthorizerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.QuorumSendRequest;
import io.moldau.protocol.message.QuorumSendResponse;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuorumSendHandlerTest {
    @ParameterizedTest
    @CsvSource({
        "User:broker, ours, NONE",
        "User:broker, , NONE",
        "User:broker, theirs, INCONSISTENT_CLUSTER_ID",
        "User:alice, ours, CLUSTER_AUTHORIZATION_FAILED"
    })
    void onlySuperUsersOfThisClusterReachTheQuorum(String principal, @Nullable String clusterId, ErrorCode expected) {
        Timeline scheduler = new Timeline();
        List<byte[]> received = new ArrayList<>();
        QuorumSendHandler handler = new QuorumSendHandler(
                message -> {
                    received.add(message);
                    return ErrorCode.NONE;
                },
                scheduler.loop("store"),
                new AuthorizerConfig(true, Set.of("User:broker"), true),
                () -> "ours",
                null);
        ServedHandlers served = new ServedHandlers(scheduler, Identity.of(Principal.parse(principal)), handler);

        QuorumSendResponse response = served.ask(
                        new QuorumSendRequest(clusterId, new byte[1], null), 0, QuorumSendResponse.class)
                .response();

        assertThat(response.errorCode()).isEqualTo(expected.code());
        assertThat(received).hasSize(expected == ErrorCode.NONE ? 1 : 0);
    }

    @Test
    void aMessageCountsAsRequestMemoryUntilTheQuorumHasIt() {
        Timeline network = new Timeline();
        Timeline store = new Timeline();
        QuorumSendHandler handler = new QuorumSendHandler(
                message -> ErrorCode.NONE,
                store.loop("store"),
                new AuthorizerConfig(false, Set.of(), true),
                () -> null,
                null);
        ServedHandlers served = new ServedHandlers(network, handler);

        served.ask(new QuorumSendRequest(null, new byte[10_000], null), 0, QuorumSendResponse.class);

        assertThat(served.server().requestMemoryBytes()).isGreaterThan(10_000);
        store.runReady();
        network.runReady();
        assertThat(served.server().requestMemoryBytes()).isZero();
    }
}
