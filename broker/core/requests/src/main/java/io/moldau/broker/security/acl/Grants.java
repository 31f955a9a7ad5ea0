package io.moldau.broker.security.acl;

import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a plug-in has lately allowed the client of one connection. All grants of a period end with it, so none outlives
 * the setting. On the connection's loop; a request keeps the set of its period, and reads it on any loop.
 */
public final class Grants {

    private Set<AttemptedOperation> granted = Set.of();
    private @Nullable Caller first;
    private long endMs;

    /** The grants for a request that begins now. A plug-in may also decide by the credential and by the client id. */
    Set<AttemptedOperation> of(Caller caller, long nowMs, int ttlMs) {
        if (first == null
                || nowMs >= endMs
                || isOtherLogin(first, caller)
                || !Objects.equals(first.header().clientId(), caller.header().clientId())) {
            granted = ConcurrentHashMap.newKeySet();
            first = caller;
            endMs = nowMs + ttlMs;
        }
        return granted;
    }

    @SuppressWarnings("ReferenceEquality") // a new token may have the same principal and other rights
    private static boolean isOtherLogin(Caller earlier, Caller caller) {
        return earlier.identity() != caller.identity();
    }
}
