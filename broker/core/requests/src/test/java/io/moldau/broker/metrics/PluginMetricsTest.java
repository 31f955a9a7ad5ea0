package io.moldau.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.Meter;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.snapshot.BrokerSnapshot;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PluginMetricsTest {

    private final Timeline timeline = new Timeline();
    private final HeldCalls lanes = new HeldCalls(timeline.background());
    private final Plugin<String> plugin = lanes.offer("port", timeline.clock());
    private final List<Plugin<?>> all = new ArrayList<>(List.of(plugin));
    private final Alarms alarms = new Alarms();
    private final MetricTable table = new MetricTable(timeline.clock(), () -> BrokerSnapshot.EMPTY);
    private final PluginMetrics metrics = new PluginMetrics(() -> List.copyOf(all), alarms, table);

    private List<String> problems() {
        metrics.update();
        return alarms.raised().stream().map(Alarm::problem).toList();
    }

    private void take(long ms, int calls) throws Exception {
        for (int i = 0; i < calls; i++) {
            plugin.measure(() -> {
                timeline.clock().skip(ms);
                return true;
            });
        }
    }

    private long count(String metric) {
        MetricGroup group = table.group("moldau", "Plugins");
        return ((Meter) Objects.requireNonNull(group.find(metric, "key", "key", "class", "x.Plugin"))).getCount();
    }

    @Test
    void namesAFailingPluginForAMinuteWithoutItsMessage() {
        assertThatThrownBy(() -> plugin.measure(() -> Integer.parseInt("secret")))
                .isInstanceOf(NumberFormatException.class);

        for (int tick = 0; tick < 60 / MetricTable.TICK_SECONDS; tick++) {
            assertThat(problems())
                    .containsExactly("the plug-in key=x.Plugin failed in 1 of the last minute's calls, last with"
                            + " java.lang.NumberFormatException");
        }
        assertThat(problems()).isEmpty();
        assertThat(count("ErrorsPerSec")).isEqualTo(1);
    }

    @Test
    void aFewSlowCallsAmongManyAreNoPattern() throws Exception {
        take(1, 1_000);
        take(200, 5);
        assertThat(problems()).isEmpty();

        take(200, 10);
        assertThat(problems())
                .containsExactly(
                        "the plug-in key=x.Plugin took 200 ms on average in 15 of the last minute's 1015 calls");
    }

    @Test
    void namesACallThatHasNotReturned() throws Exception {
        List<String> during = plugin.measure(() -> {
            timeline.clock().skip(HeldCalls.TIMEOUT_MS + 1_000);
            return problems();
        });

        assertThat(during).containsExactly("the plug-in key=x.Plugin has not returned from a call for 11 s");
        assertThat(problems()).isEmpty();
    }

    @Test
    void aCallThatHasTimedOutCountsAndNeverBegins() {
        lanes.hold("alice");
        plugin.call("alice", String::length, timeline.loop("loop"), (result, failure) -> {});
        timeline.advance(HeldCalls.TIMEOUT_MS + 1);
        lanes.release();
        timeline.runReady();

        assertThat(problems()).singleElement().asString().contains("did not answer 1 of");
        assertThat(count("TimeoutsPerSec")).isEqualTo(1);
        assertThat(count("CallsPerSec")).isZero();
    }

    @Test
    void theCountsGoOnWhenAPluginIsReplaced() throws Exception {
        take(1, 2);
        Plugin<String> next = lanes.offer("port", timeline.clock());
        all.set(0, next);
        next.measure(() -> true);
        metrics.update();

        assertThat(count("CallsPerSec")).isEqualTo(3);
    }
}
