package io.moldau.protocol.security;

import io.moldau.protocol.runtime.Background;
import javax.net.ssl.SSLEngine;

/** TLS engines of someone else's, which may block while they are created and during their handshake. Any thread. */
public interface EngineSource {

    /**
     * A new engine, in the mode of a client or of a server. Blocks.
     *
     * @param host for a client, the broker as it was given; for a server, the IP address of the peer
     */
    SSLEngine create(boolean isClient, String host, int port);

    /** Creates the engines for one peer and runs their handshakes. It may give up a step that still runs. */
    Background threadsFor(String host);
}
