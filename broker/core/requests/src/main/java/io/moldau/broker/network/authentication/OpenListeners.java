package io.moldau.broker.network.authentication;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.protocol.api.ApiException;
import java.util.Optional;
import java.util.function.Consumer;

/** The listeners of a running broker, as a request that changes their settings sees them. */
public interface OpenListeners {

    /**
     * Checks that the broker can change its listeners to these without a restart. Blocks; any thread.
     *
     * @throws ConfigException with the reason if it cannot
     */
    void verify(BrokerConfig next);

    /**
     * Applies the stored settings, and reads the key and trust stores again. On the controller loop.
     *
     * @param done receives nothing once the listeners are as stored and the cluster advertises them so; else why not
     */
    void apply(Consumer<Optional<ApiException>> done);
}
