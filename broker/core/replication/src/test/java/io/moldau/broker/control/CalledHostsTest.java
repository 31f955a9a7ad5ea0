package io.moldau.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CalledHostsTest {
    @Test
    void admitsOnlyTheLastKnownAddressOfAHost() throws Exception {
        Timeline timeline = new Timeline();
        SimLoop loop = timeline.loop("controller");
        InetAddress first = InetAddress.getByAddress(new byte[] {10, 0, 0, 1});
        InetAddress second = InetAddress.getByAddress(new byte[] {10, 0, 0, 2});
        List<InetAddress> callers = List.of(first, second, InetAddress.getLoopbackAddress());
        List<String> answer = new ArrayList<>(List.of("10.0.0.1"));
        var hosts = new CalledHosts(() -> List.of("voter"), host -> List.copyOf(answer), timeline.background(), loop);
        assertThat(callers).noneMatch(hosts::has);

        loop.call(hosts::follow);
        timeline.advance(1_000);
        answer.clear();
        timeline.advance(1_000);
        assertThat(callers).filteredOn(hosts::has).containsExactly(first);

        answer.add("10.0.0.2");
        timeline.advance(1_000);
        assertThat(callers).filteredOn(hosts::has).containsExactly(second);
    }
}
