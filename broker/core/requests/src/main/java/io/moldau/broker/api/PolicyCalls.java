package io.moldau.broker.api;

import io.moldau.broker.plugin.Plugin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The calls of a policy for one request. They run one at a time, so that a large request takes one thread, and after a
 * timeout the rest is refused without a call. A policy that fails refuses. The state belongs to the loop.
 *
 * @param <P> the policy's port
 */
public final class PolicyCalls<P> {

    private record Call<P>(Function<P, Optional<ApiException>> question, Consumer<Optional<ApiException>> done) {}

    private final Plugin<P> policy;
    private final String client;
    private final Loop loop;
    private final Queue<Call<P>> waiting = new ArrayDeque<>();
    private boolean isCalling;
    private boolean hasTimedOut;

    public PolicyCalls(Plugin<P> policy, String client, Loop loop) {
        this.policy = policy;
        this.client = client;
        this.loop = loop;
    }

    /** Any thread; {@code done} receives the refusal, if any, on the loop. */
    public void ask(Function<P, Optional<ApiException>> question, Consumer<Optional<ApiException>> done) {
        loop.execute(() -> {
            waiting.add(new Call<>(question, done));
            next();
        });
    }

    private void next() {
        while (!isCalling && !waiting.isEmpty()) {
            Call<P> call = waiting.remove();
            if (hasTimedOut) {
                call.done().accept(failure());
                continue;
            }
            isCalling = true;
            policy.call(client, call.question(), loop, (refusal, thrown) -> {
                isCalling = false;
                hasTimedOut = thrown instanceof TimeoutException;
                loop.execute(this::next);
                call.done().accept(refusal != null ? refusal : failure());
            });
        }
    }

    /** Without the text of the failure, which is for the operator and not for any client. */
    private Optional<ApiException> failure() {
        return Optional.of(new ApiException(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "the policy " + policy.className() + (hasTimedOut ? " has not answered in time" : " has failed")));
    }
}
