package io.moldau.broker.security.credentials;

import io.moldau.controller.store.TokenNode;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap and store space of delegation tokens: every authenticated client may create and renew
 * them, and a directory that is too long to list breaks every broker's connection to ZooKeeper. Lives on the store's
 * loop.
 */
final class TokenLimits {
    static final int MAX_TOKENS = 50_000;
    static final int MAX_TOKENS_PER_REQUESTER = 10_000;
    static final int MAX_NODE_BYTES = 2_048;
    /** The limit on one principal's changes through this broker, per window. */
    static final int MAX_CHANGES = 5_000;
    /** As long as the notification of a change stays in the store. */
    static final long WINDOW_MS = 15 * 60 * 1_000;

    private final Map<Principal, Integer> changes = new HashMap<>();
    private long window;

    /** Whether a new token fits beside the existing ones. */
    static boolean fits(DelegationToken token, Collection<DelegationToken> existing) {
        if (token.renewers().size() > MAX_NODE_BYTES
                || token.principals().anyMatch(principal -> principal.name().length() > MAX_NODE_BYTES)) {
            return false; // too large to encode on the loop
        }
        return TokenNode.encode(token).length <= MAX_NODE_BYTES
                && existing.size() < MAX_TOKENS
                && existing.stream()
                                .filter(other -> other.requester().equals(token.requester()))
                                .count()
                        < MAX_TOKENS_PER_REQUESTER;
    }

    /** Counts a creation or a renewal, unless the principal has made too many. */
    boolean tryChange(Principal principal, long nowMs) {
        if (nowMs / WINDOW_MS != window || changes.size() == MAX_TOKENS) {
            window = nowMs / WINDOW_MS;
            changes.clear();
        }
        return changes.merge(principal, 1, Integer::sum) <= MAX_CHANGES;
    }
}
