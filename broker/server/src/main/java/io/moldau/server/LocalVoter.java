package io.moldau.server;

import io.moldau.broker.Voter;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.system.NettyLoops;
import io.moldau.server.BrokerLauncher.RunningBroker;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link Voter} on this machine's disk and sockets. */
record LocalVoter(int id, Voter voter, NettyLoops loops, Plugins plugins) implements RunningBroker {
    private static final Logger LOG = LoggerFactory.getLogger(LocalVoter.class);

    static LocalVoter start(BrokerConfig config) throws IOException {
        Plugins plugins = LazyPlugins.ofProcess();
        NettyLoops loops = new NettyLoops(1, 1, NettyLoops.Placement.SHARED, LocalBroker.END_PROCESS);
        try {
            plugins.prepare(config);
            var ports = LocalBroker.ports(config, loops, null, new Alarms(), plugins, null);
            return new LocalVoter(config.brokerId(), Voter.start(config, ports).join(), loops, plugins);
        } catch (IOException | RuntimeException e) {
            plugins.close();
            loops.close();
            throw e;
        }
    }

    @Override
    public List<Endpoint> advertised() {
        return List.of();
    }

    @Override
    public String zooKeeper() {
        return "";
    }

    @Override
    public @Nullable HostPort http() {
        return null;
    }

    @Override
    public void stop() {
        try {
            voter.stop()
                    .orTimeout(LocalBroker.STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            LOG.info("voter {} stopped cleanly", id);
        } catch (CompletionException e) {
            LOG.warn("voter {} did not stop cleanly", id, e.getCause());
        }
        plugins.close();
        loops.close();
    }
}
