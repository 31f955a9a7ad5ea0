package io.moldau.protocol.security;

import java.util.List;
import java.util.stream.Stream;

/**
 * A delegation token (KIP-48) without its secret, the HMAC of its id. Times are by the wall clock.
 *
 * @param owner the principal of a client that authenticates with the token
 * @param requester created the token, perhaps for another owner (KIP-373)
 * @param renewers may renew and expire the token, as the owner may
 * @param expiryMs the last moment at which the token is valid unless it is renewed
 * @param maxMs no renewal goes beyond this moment
 */
public record DelegationToken(
        String id,
        Principal owner,
        Principal requester,
        List<Principal> renewers,
        long issuedMs,
        long expiryMs,
        long maxMs) {

    public boolean isExpired(long nowMs) {
        return Math.min(expiryMs, maxMs) < nowMs;
    }

    /**
     * Whether a principal may renew and expire the token. As in Kafka's ZooKeeper mode, the requester has no such
     * right.
     */
    public boolean isRenewableBy(Principal principal) {
        return owner.equals(principal) || renewers.contains(principal);
    }

    /** The owner, the requester and the renewers: each may describe the token without an ACL. */
    public Stream<Principal> principals() {
        return Stream.concat(Stream.of(owner, requester), renewers.stream());
    }

    /** The same token, valid for {@code periodMs} from {@code nowMs} but not beyond {@link #maxMs}. */
    public DelegationToken validFor(long periodMs, long nowMs) {
        return new DelegationToken(
                id, owner, requester, renewers, issuedMs, nowMs + Math.min(periodMs, maxMs - nowMs), maxMs);
    }
}
