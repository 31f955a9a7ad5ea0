package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.users.ScramUsers;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse;
import io.moldau.protocol.message.AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult;
import java.util.stream.Stream;

/**
 * Sets and deletes SCRAM credentials (KIP-554). Clients send this to the controller, but any broker can write the
 * store.
 */
public final class AlterUserScramCredentialsHandler implements ApiHandler<AlterUserScramCredentialsRequest> {
    private final ScramUsers users;

    public AlterUserScramCredentialsHandler(ScramUsers users) {
        this.users = users;
    }

    @Override
    public void handle(Request request, AlterUserScramCredentialsRequest message) {
        users.alter(
                message,
                request::isAwaited,
                results -> request.respond(AlterUserScramCredentialsResponse.builder()
                        .results(results)
                        .build()));
    }

    @Override
    public AlterUserScramCredentialsResponse failure(AlterUserScramCredentialsRequest message, ApiException error) {
        Stream<String> named = Stream.concat(
                message.deletions().stream().map(ScramCredentialDeletion::name),
                message.upsertions().stream().map(ScramCredentialUpsertion::name));
        return AlterUserScramCredentialsResponse.builder()
                .results(named.distinct()
                        .map(user -> new AlterUserScramCredentialsResult(
                                user, error.error().code(), error.getMessage()))
                        .toList())
                .build();
    }
}
