package io.moldau.broker.telemetry;

import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.broker.network.Request;
import io.moldau.protocol.wire.Uuid;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Who has sent a request of telemetry. Immutable.
 *
 * @param id which a broker has given to the client; any client may claim any
 * @param clientId its beginning, if it is long
 */
public record Client(Uuid id, String clientId, String principal, Software software, InetSocketAddress peer) {

    /** The client of a request; on the loop of its connection. */
    public static Client of(Request request, Uuid id) {
        String clientId = Objects.requireNonNullElse(request.header().clientId(), "");
        return new Client(
                id,
                clientId.substring(0, Math.min(clientId.length(), Series.MAX_TEXT_BYTES)),
                request.identity().principal().toString(),
                request.software(),
                request.peer());
    }

    /** What a subscription's match sees. */
    @Nullable
    String attribute(String selector) {
        return switch (selector) {
            case "client_id" -> clientId;
            case "client_instance_id" -> id.toString();
            case "client_software_name" -> software.name();
            case "client_software_version" -> software.version();
            case "client_source_address" -> peer.getAddress().getHostAddress();
            case "client_source_port" -> Integer.toString(peer.getPort());
            default -> null;
        };
    }
}
