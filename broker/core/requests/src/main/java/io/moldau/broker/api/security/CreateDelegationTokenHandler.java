package io.moldau.broker.api.security;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateDelegationTokenRequest;
import io.moldau.protocol.message.CreateDelegationTokenResponse;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates a delegation token for the client or, if an ACL allows it, for another owner (KIP-373). */
final class CreateDelegationTokenHandler implements PermittingHandler<CreateDelegationTokenRequest, Principal> {
    private final TokenWriter writer;
    private final TokenFeed feed;

    CreateDelegationTokenHandler(TokenWriter writer, TokenFeed feed) {
        this.writer = writer;
        this.feed = feed;
    }

    @Override
    public Principal permit(Access access, Request request, CreateDelegationTokenRequest message) {
        Principal requester = request.identity().principal();
        String name = message.ownerPrincipalName();
        Principal owner = name == null || name.isEmpty() ? requester : user(message.ownerPrincipalType(), name);
        if (!owner.equals(requester) && !access.allows(Permission.CREATE_TOKENS, owner.toString())) {
            throw new ApiException(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
        }
        return owner;
    }

    @Override
    public void handle(Request request, CreateDelegationTokenRequest message, Principal owner) {
        Principal requester = request.identity().principal();

        List<Principal> renewers = message.renewers().stream()
                .map(renewer -> user(renewer.principalType(), renewer.principalName()))
                .toList();
        writer.create(owner, requester, renewers, message.maxLifetimeMs(), result -> {
            DelegationToken token = result.token();
            request.respond(
                    token == null ? failure(message, new ApiException(result.error())) : created(request, token));
        });
    }

    @Override
    public CreateDelegationTokenResponse failure(CreateDelegationTokenRequest message, ApiException error) {
        return CreateDelegationTokenResponse.builder()
                .errorCode(error.error().code())
                .issueTimestampMs(-1)
                .expiryTimestampMs(-1)
                .maxTimestampMs(-1)
                .build();
    }

    private static Principal user(@Nullable String type, String name) {
        if (!Principal.USER.equals(type)) {
            throw new ApiException(ErrorCode.INVALID_PRINCIPAL_TYPE);
        }
        return Principal.user(name);
    }

    /** The requester in a response: empty in the versions before KIP-373, which have no field for it. */
    static Principal requester(Request request, DelegationToken token) {
        return request.header().apiVersion() < 3 ? new Principal("", "") : token.requester();
    }

    private CreateDelegationTokenResponse created(Request request, DelegationToken token) {
        Principal requester = requester(request, token);
        return CreateDelegationTokenResponse.builder()
                .principalType(token.owner().type())
                .principalName(token.owner().name())
                .tokenRequesterPrincipalType(requester.type())
                .tokenRequesterPrincipalName(requester.name())
                .issueTimestampMs(token.issuedMs())
                .expiryTimestampMs(token.expiryMs())
                .maxTimestampMs(token.maxMs())
                .tokenId(token.id())
                .hmac(feed.hmac(token.id()))
                .build();
    }
}
