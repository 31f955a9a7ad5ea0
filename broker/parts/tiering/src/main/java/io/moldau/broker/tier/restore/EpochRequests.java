package io.moldau.broker.tier.restore;

import io.moldau.broker.control.Forwarder;
import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OverridePartitionRequest;
import io.moldau.protocol.message.OverridePartitionResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Asks the controller for a leader epoch above those in the bucket, which the metadata may not know. Any thread. */
public record EpochRequests(Forwarder toController) {
    private static final int TIMEOUT_MS = 5_000;

    /** Completes on the controller loop, when the leader has an epoch above {@code epoch} or has lost its role. */
    CompletableFuture<Boolean> raise(Log log, int leader, int leaderEpoch, int epoch) {
        var request = new OverridePartitionRequest(
                log.partition().topic(),
                log.partition().partition(),
                Objects.requireNonNull(log.topicId()),
                leaderEpoch,
                List.of(),
                leader,
                epoch);
        CompletableFuture<Boolean> raised = new CompletableFuture<>();
        Runnable unused = toController.forward(request, 0, TIMEOUT_MS, new Forwarder.Listener() {
            @Override
            public void onAnswer(ApiMessage response) {
                ErrorCode error = ErrorCode.of(((OverridePartitionResponse) response).errorCode());
                if (error == ErrorCode.NONE || error == ErrorCode.FENCED_LEADER_EPOCH) {
                    raised.complete(true);
                } else {
                    fail("the controller answers " + error);
                }
            }

            @Override
            public void onUnsent() {
                fail("no controller is reached");
            }

            @Override
            public void onLost() {
                fail("the controller does not answer");
            }

            private void fail(String reason) {
                raised.completeExceptionally(
                        new IOException("the bucket needs a leader epoch above " + epoch + ", and " + reason));
            }
        });
        return raised;
    }
}
