package io.moldau.admin;

import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The delegation tokens of a cluster. Futures fail as described in {@link Admin}. Periods are in milliseconds. */
public interface TokenAdmin {

    /** A token with its secret. Callers must not modify the array. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and toString must not show the secret
    record Issued(DelegationToken token, byte[] hmac) {}

    /**
     * Creates a token.
     *
     * @param owner null for this client
     * @param lifetimeMs -1 for the longest that the broker allows
     */
    CompletableFuture<Issued> create(@Nullable Principal owner, List<Principal> renewers, long lifetimeMs);

    /** Makes a token valid for a period from now, -1 for the broker's default. The result is the new expiry. */
    CompletableFuture<Long> renew(byte[] hmac, long periodMs);

    /** Lets a token expire after a period from now, -1 for at once. The result is the new expiry. */
    CompletableFuture<Long> expire(byte[] hmac, long periodMs);

    /**
     * The tokens that this client may describe; unless the list is empty, only those that name one of its principals.
     */
    CompletableFuture<List<Issued>> describe(List<Principal> principals);
}
