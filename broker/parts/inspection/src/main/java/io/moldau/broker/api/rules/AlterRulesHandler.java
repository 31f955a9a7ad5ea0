package io.moldau.broker.api.rules;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.inspect.rules.Rules;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.message.AlterRulesResponse;
import io.moldau.protocol.message.ApiMessage;
import java.util.Objects;

/** Checks, loads or removes a rule file. An API of Moldau's own. */
public record AlterRulesHandler(Rules rules) implements ApiHandler<AlterRulesRequest> {

    @Override
    public void handle(Request request, AlterRulesRequest message) {
        var unused = rules.alter(message)
                .whenComplete((stored, error) -> request.respond(
                        error == null
                                ? new AlterRulesResponse(ErrorCode.NONE.code(), null)
                                : failure(message, refusal(error))));
    }

    private static ApiException refusal(Throwable error) {
        Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
        return cause instanceof ApiException refused
                ? refused
                : new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, "cannot change the rules: " + cause.getMessage());
    }

    @Override
    public ApiMessage failure(AlterRulesRequest message, ApiException error) {
        return new AlterRulesResponse(error.error().code(), error.getMessage());
    }
}
