package io.moldau.broker;

import io.moldau.config.BrokerConfig;
import java.util.concurrent.CompletableFuture;

/**
 * A member of the quorum that is no broker. It opens no session and never registers, so the controller gives it no
 * partition and no client learns of it. Any thread may call.
 */
public final class Voter {
    private final QuorumGraph quorum;

    private Voter(QuorumGraph quorum) {
        this.quorum = quorum;
    }

    /** Completes when the voter listens, which may be before the quorum has a leader; fails as {@link Broker#start} does. */
    public static CompletableFuture<Voter> start(BrokerConfig config, BrokerPorts ports) {
        return CompletableFuture.completedFuture(config)
                .thenComposeAsync(
                        same -> QuorumGraph.open(config, ports).thenApply(quorum -> {
                            quorum.keepCertificatesCurrent(() -> config);
                            return new Voter(quorum);
                        }),
                        ports.controllerLoop());
    }

    /** Completes when the port and the log of the quorum are closed. */
    public CompletableFuture<?> stop() {
        return quorum.close();
    }
}
