package io.moldau.cli.process;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.server.BrokerLauncher.RunningBroker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A broker that only records its id when it is stopped. */
record FakeBroker(BrokerConfig config, List<String> stopped) implements RunningBroker {

    @Override
    public int id() {
        return config.brokerId();
    }

    @Override
    public List<Endpoint> advertised() {
        return config.network().advertised();
    }

    @Override
    public String zooKeeper() {
        return "zk:2181";
    }

    @Override
    public @Nullable HostPort http() {
        return config.http().address();
    }

    @Override
    public void stop() {
        stopped.add(Integer.toString(id()));
    }
}
