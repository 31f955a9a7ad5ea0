package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.message.AlterRulesResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRulesRequest;
import io.moldau.protocol.message.DescribeRulesResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@link RuleAdmin} over APIs of Moldau's own, at the controller. */
final class ClusterRules implements RuleAdmin {
    private final RequestRouter router;

    ClusterRules(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<DescribeRulesResponse> describe() {
        return send(
                DescribeRulesRequest.builder().build(),
                DescribeRulesResponse.class,
                answer -> ResponseErrors.check(answer.errorCode()));
    }

    @Override
    public CompletableFuture<?> alter(String file, @Nullable String text, boolean validateOnly) {
        return send(
                new AlterRulesRequest(file, text, validateOnly),
                AlterRulesResponse.class,
                answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()));
    }

    private <R extends ApiMessage> CompletableFuture<R> send(ApiMessage request, Class<R> type, Consumer<R> check) {
        return router.sendToController(request, request.apiKey().highestVersion(), type, check)
                .exceptionally(failure -> {
                    Throwable reason = Futures.unwrap(failure);
                    if (reason instanceof ApiException refused && refused.error() == ErrorCode.UNSUPPORTED_VERSION) {
                        throw new ApiException(
                                refused.error(),
                                "the controller evaluates no rules: it runs Apache Kafka or an older Moldau");
                    }
                    throw new CompletionException(reason);
                });
    }
}
