package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.BrokerConfig;
import io.moldau.config.NetworkConfig;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HostLimitsTest {

    private final Timeline timeline = new Timeline();
    private final SimLoop loop = timeline.loop("controller");

    @Test
    void aLimitForAHostNameHoldsForItsAddressUntilItIsRemoved() {
        NetworkConfig config = BrokerConfig.of(
                        Map.of("max.connections.per.ip", "1", "max.connections.per.ip.overrides", "localhost:2"))
                .network();
        ConnectionLimits limits = new ConnectionLimits(config);
        HostLimits hosts =
                new HostLimits(SystemSecurity.INSTANCE::addressesOf, timeline.background(), loop, limits::limitHosts);
        InetAddress local = InetAddress.getLoopbackAddress();

        loop.call(() -> hosts.configure(config));
        timeline.runReady();
        assertThat(limits.admit(local, "PLAINTEXT")).isTrue();
        assertThat(limits.admit(local, "PLAINTEXT")).isTrue();
        assertThat(limits.admit(local, "PLAINTEXT")).isFalse();

        limits.release(local, "PLAINTEXT");
        loop.call(() -> hosts.configure(BrokerConfig.of(Map.of()).network()));
        timeline.runReady();
        assertThat(limits.admit(local, "PLAINTEXT")).isFalse();
    }
}
