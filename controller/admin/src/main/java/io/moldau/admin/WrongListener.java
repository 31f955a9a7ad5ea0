package io.moldau.admin;

import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.transport.client.RpcFailure;
import org.jspecify.annotations.Nullable;

/** Recognises how a connection ends that was opened to a listener with another security protocol, or to another program. */
final class WrongListener {

    private WrongListener() {}

    /**
     * What the peer did and what that suggests, to follow its address; null if nothing shows that there is a peer.
     *
     * @param reason the innermost message of the failure
     * @param own the client's security protocol
     */
    static @Nullable String describe(RpcFailure failure, String reason, SecurityProtocol own) {
        boolean tls = own == SecurityProtocol.SSL || own == SecurityProtocol.SASL_SSL;
        boolean sasl = own == SecurityProtocol.SASL_PLAINTEXT || own == SecurityProtocol.SASL_SSL;
        String needsTls = "security.protocol is " + own + ", and such a listener needs "
                + (sasl ? "SASL_SSL" : "SSL or SASL_SSL");
        if (reason.contains("the peer speaks TLS")) {
            return "answers with TLS; " + needsTls;
        } else if (reason.contains("does the peer speak HTTP?")) {
            return "answers with HTTP, as the port of a console does; clients use the port of a listener";
        } else if (reason.contains("does its listener use TLS?")) {
            return "closes the connection in the TLS handshake, as a listener without TLS does; security.protocol is "
                    + own + ", and such a listener needs " + (sasl ? "SASL_PLAINTEXT" : "PLAINTEXT or SASL_PLAINTEXT")
                    + ". So does a broker that is starting or has too many connections; its server.log says so";
        } else if (failure.cause() != null) {
            return null;
        } else if (reason.endsWith("does not answer the first request")) {
            return "closes the connection at the first request, as a broker does that is starting, waits for its"
                    + " quorum or has too many connections; its server.log names the cause";
        } else if (!sasl && reason.matches("lost the connection to .* during \\w+")) {
            return "answers, but then closes the connection " + reason.substring(reason.lastIndexOf("during "))
                    + ", as a broker does that stops or is cut off, and a listener with SASL; security.protocol is "
                    + own + ", and such a listener needs " + (tls ? "SASL_SSL" : "SASL_PLAINTEXT");
        }
        return null;
    }
}
