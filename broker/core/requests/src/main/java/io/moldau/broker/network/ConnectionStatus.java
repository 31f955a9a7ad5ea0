package io.moldau.broker.network;

import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.security.Principal;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * An open connection at one moment.
 *
 * @param principal null until the client has authenticated
 * @param openedMs wall time
 * @param lastRequest null before the first request of the authenticated client
 */
public record ConnectionStatus(
        String listener,
        InetSocketAddress peer,
        @Nullable Principal principal,
        Software software,
        long openedMs,
        @Nullable RequestHeader lastRequest) {}
