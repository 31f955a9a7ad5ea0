package io.moldau.admin;

import io.moldau.protocol.message.CreateDelegationTokenRequest;
import io.moldau.protocol.message.CreateDelegationTokenRequest.CreatableRenewers;
import io.moldau.protocol.message.CreateDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenRequest;
import io.moldau.protocol.message.DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;
import io.moldau.protocol.message.DescribeDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import io.moldau.protocol.message.ExpireDelegationTokenRequest;
import io.moldau.protocol.message.ExpireDelegationTokenResponse;
import io.moldau.protocol.message.RenewDelegationTokenRequest;
import io.moldau.protocol.message.RenewDelegationTokenResponse;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link TokenAdmin} over Kafka's protocol; any broker answers. */
final class ClusterTokens implements TokenAdmin {
    private final RequestRouter router;

    ClusterTokens(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<Issued> create(@Nullable Principal owner, List<Principal> renewers, long lifetimeMs) {
        CreateDelegationTokenRequest request = new CreateDelegationTokenRequest(
                owner == null ? "" : owner.type(),
                owner == null ? "" : owner.name(),
                renewers.stream()
                        .map(each -> new CreatableRenewers(each.type(), each.name()))
                        .toList(),
                lifetimeMs);
        return router.sendToAny(request, CreateDelegationTokenResponse.class).thenApply(answer -> {
            ResponseErrors.check(answer.errorCode());
            return new Issued(
                    new DelegationToken(
                            answer.tokenId(),
                            new Principal(answer.principalType(), answer.principalName()),
                            new Principal(answer.tokenRequesterPrincipalType(), answer.tokenRequesterPrincipalName()),
                            renewers,
                            answer.issueTimestampMs(),
                            answer.expiryTimestampMs(),
                            answer.maxTimestampMs()),
                    answer.hmac());
        });
    }

    @Override
    public CompletableFuture<Long> renew(byte[] hmac, long periodMs) {
        return router.sendToAny(new RenewDelegationTokenRequest(hmac, periodMs), RenewDelegationTokenResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.expiryTimestampMs();
                });
    }

    @Override
    public CompletableFuture<Long> expire(byte[] hmac, long periodMs) {
        return router.sendToAny(new ExpireDelegationTokenRequest(hmac, periodMs), ExpireDelegationTokenResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.expiryTimestampMs();
                });
    }

    @Override
    public CompletableFuture<List<Issued>> describe(List<Principal> principals) {
        List<DescribeDelegationTokenOwner> owners = principals.stream()
                .map(each -> new DescribeDelegationTokenOwner(each.type(), each.name()))
                .toList();
        return router.sendToAny(
                        new DescribeDelegationTokenRequest(owners.isEmpty() ? null : owners),
                        DescribeDelegationTokenResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.tokens().stream()
                            .map(each -> new Issued(token(each), each.hmac()))
                            .toList();
                });
    }

    private static DelegationToken token(DescribedDelegationToken token) {
        return new DelegationToken(
                token.tokenId(),
                new Principal(token.principalType(), token.principalName()),
                new Principal(token.tokenRequesterPrincipalType(), token.tokenRequesterPrincipalName()),
                token.renewers().stream()
                        .map(each -> new Principal(each.principalType(), each.principalName()))
                        .toList(),
                token.issueTimestamp(),
                token.expiryTimestamp(),
                token.maxTimestamp());
    }
}
