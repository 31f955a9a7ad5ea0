package io.moldau.protocol.security;

import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Background;
import java.util.List;
import java.util.Map;

/** What TLS and SASL need from the machine: files, identity providers, and threads. Safe from any thread. */
public interface SecurityPort extends StoreReader {

    /**
     * The enabled mechanisms of a listener, by name. Blocks.
     *
     * @throws io.moldau.config.ConfigException if one of them cannot work with these settings
     */
    Map<String, ServerMechanism> serverMechanisms(Settings broker, String listener, ScramCredentials credentials);

    /**
     * The mechanism with which a broker authenticates to other brokers on this listener. Blocks and throws like {@link
     * #serverMechanisms}.
     */
    ClientMechanism interBrokerMechanism(Settings broker, String listener);

    /** New threads for CPU-bound work; they leave cores to the loops, and end when they are idle. */
    Background computingThreads(String name);

    /** New threads for blocking I/O; they end when they are idle. */
    Background waitingThreads(String name);

    /** The IP addresses of a host as text; none if it is unknown. Blocks. */
    List<String> addressesOf(String host);
}
