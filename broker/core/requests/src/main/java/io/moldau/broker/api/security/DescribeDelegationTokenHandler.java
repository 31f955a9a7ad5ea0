package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.protocol.message.DescribeDelegationTokenRequest;
import io.moldau.protocol.message.DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;
import io.moldau.protocol.message.DescribeDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import io.moldau.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationTokenRenewer;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists delegation tokens with their HMACs: a client that may describe a token can also use it. */
final class DescribeDelegationTokenHandler implements ApiHandler<DescribeDelegationTokenRequest> {
    private final TokenFeed feed;

    DescribeDelegationTokenHandler(TokenFeed feed) {
        this.feed = feed;
    }

    @Override
    public void handle(Request request, DescribeDelegationTokenRequest message) {
        request.respondWith(access -> answer(access, request, message));
    }

    private DescribeDelegationTokenResponse answer(
            Access access, Request request, DescribeDelegationTokenRequest message) {
        List<DescribedDelegationToken> tokens = feed.tokens().values().stream()
                .filter(requested(message.owners()))
                .filter(token -> mayDescribe(access, request, token))
                .sorted(Comparator.comparingLong(DelegationToken::issuedMs))
                .map(token -> described(request, token))
                .toList();
        return DescribeDelegationTokenResponse.builder().tokens(tokens).build();
    }

    /** @param owners null for all tokens; as in Kafka, they also match requesters and renewers */
    private static Predicate<DelegationToken> requested(@Nullable List<DescribeDelegationTokenOwner> owners) {
        if (owners == null) {
            return token -> true;
        }
        // Strings are comparable, so that the set stays fast when a client sends many with equal hashes.
        Set<String> names = owners.stream()
                .map(owner -> new Principal(owner.principalType(), owner.principalName()).toString())
                .collect(Collectors.toSet());
        return token -> token.principals().map(Principal::toString).anyMatch(names::contains);
    }

    private static boolean mayDescribe(Access access, Request request, DelegationToken token) {
        return token.principals().anyMatch(request.identity().principal()::equals)
                || access.allowsQuietly(Permission.DESCRIBE_TOKEN, token.id())
                || access.allows(Permission.DESCRIBE_TOKENS, token.owner().toString());
    }

    private DescribedDelegationToken described(Request request, DelegationToken token) {
        Principal requester = CreateDelegationTokenHandler.requester(request, token);
        return DescribedDelegationToken.builder()
                .principalType(token.owner().type())
                .principalName(token.owner().name())
                .tokenRequesterPrincipalType(requester.type())
                .tokenRequesterPrincipalName(requester.name())
                .issueTimestamp(token.issuedMs())
                .expiryTimestamp(token.expiryMs())
                .maxTimestamp(token.maxMs())
                .tokenId(token.id())
                .hmac(feed.hmac(token.id()))
                .renewers(token.renewers().stream()
                        .map(renewer -> new DescribedDelegationTokenRenewer(renewer.type(), renewer.name()))
                        .toList())
                .build();
    }
}
