package io.moldau.broker;

import io.moldau.broker.authentication.Listeners;
import io.moldau.broker.credentials.StoredCredentials;
import io.moldau.config.BrokerConfig;
import java.util.concurrent.CompletableFuture;

/** The part of a broker's graph that knows who its clients are. It is complete before a listener opens. */
record SecurityGraph(Listeners listeners) {

    /** Loads certificates and credentials, and keeps them current; on the home loop. */
    static CompletableFuture<SecurityGraph> open(Configs configs, BrokerPorts ports) {
        BrokerConfig config = configs.broker().get();
        StoredCredentials credentials = new StoredCredentials(configs.stored());
        return Steps.block(
                        ports.background(),
                        ports.home(),
                        () -> new Listeners(config, credentials, ports.security(), ports.clock()))
                .thenApply(listeners -> {
                    Runnable reload = listeners.keepCurrent(configs.broker(), ports.background(), ports.home());
                    configs.broker().listen(changed -> reload.run());
                    return new SecurityGraph(listeners);
                });
    }
}
