package io.moldau.server;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Starts brokers: real ones for users, a fake in tests. */
@FunctionalInterface
public interface BrokerLauncher {

    /**
     * Starts a broker and waits until it serves clients.
     *
     * @throws IOException when a directory, a port or ZooKeeper is not available
     */
    RunningBroker start(BrokerConfig config) throws IOException;

    /** Starts brokers in this process, on this machine's disks and sockets. */
    static BrokerLauncher local() {
        return config -> config.isQuorumOnly() ? LocalVoter.start(config) : LocalBroker.start(config);
    }

    /** A broker that serves clients. */
    interface RunningBroker {

        /** The broker id. */
        int id();

        /** The advertised listeners. */
        List<Endpoint> advertised();

        /** The ZooKeeper that it uses, embedded or not, as {@code zookeeper.connect} names it; empty for none. */
        String zooKeeper();

        /** The address of its HTTP port; null without one. */
        @Nullable
        HostPort http();

        /** Leaves the cluster, closes the logs cleanly and returns after that. Idempotent. */
        void stop();
    }
}
