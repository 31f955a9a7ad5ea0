package io.moldau.broker.coordinator.txn;

import io.moldau.broker.control.Peers;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.util.SplittableRandom;

/** A cluster without a transaction coordinator. */
public final class NoCoordinator {

    private NoCoordinator() {}

    /** For handlers whose tests have no transactions. */
    public static TransactionVerifier verifier() {
        return new TransactionVerifier(
                id -> null, new Peers(dialer(), id -> null, new SplittableRandom(1)), () -> true);
    }

    private static Dialer dialer() {
        Timeline scheduler = new Timeline();
        return new Dialer(
                new SimTransport(scheduler),
                scheduler.clock(),
                scheduler.loop("home"),
                new RpcOptions("1", 1_000, 1_000, 5, ConnectionOptions.defaults()));
    }
}
