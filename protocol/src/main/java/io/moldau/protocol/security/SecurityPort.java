package io.moldau.protocol.security;

import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Background;
import java.util.Map;

/** What TLS and SASL need from the machine: files, identity providers, and threads. Safe from any thread. */
public interface SecurityPort extends StoreReader {

    /**
     * The enabled mechanisms of a listener, by name. Blocks.
     *
     * @throws io.moldau.config.ConfigException if one of them cannot work with these settings
     */
    Map<String, ServerMechanism> serverMechanisms(Settings broker, String listener, ScramCredentials credentials);

    /** The same for the mechanism with which a broker authenticates at this listener of other brokers. */
    ClientMechanism interBrokerMechanism(Settings broker, String listener);

    /** New threads for work that computes; they leave cores to the loops, and end when they are idle. */
    Background computingThreads(String name);

    /** New threads for work that waits; they end when they are idle. */
    Background waitingThreads(String name);
}
