package io.moldau.broker.metrics;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PluginMetric;
import io.moldau.broker.plugin.Plugins;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The metrics of plug-ins, and the alarms about those that hang, fail or are slow. On the metrics thread. */
public final class PluginMetrics {

    private static final int TICKS_OF_MINUTE = 60 / MetricTable.TICK_SECONDS;

    /** Fewer are no pattern: the first calls load classes. */
    private static final int FEW_CALLS = 3;

    /** Slow calls that take so long together count, however many quick ones there are. */
    private static final long LONG_MICROS = 10_000_000;

    private final Plugins plugins;
    private final Alarms alarms;
    private final MetricGroup group;

    /** By key and class. An entry stays when its plug-in is removed, so that no count ever falls. */
    private final Map<String, Watched> watched = new LinkedHashMap<>();

    public PluginMetrics(Plugins plugins, Alarms alarms, MetricTable table) {
        this.plugins = plugins;
        this.alarms = alarms;
        this.group = table.group("moldau", "Plugins");
        update();
    }

    /** Adds the metrics of new plug-ins, and raises and ends the alarms. At each tick. */
    public void update() {
        List<Plugin<?>> all = plugins.all();
        if (all.isEmpty() && watched.isEmpty()) {
            return;
        }
        all.forEach(plugin -> watched.computeIfAbsent(plugin.toString(), name -> watch(plugin)));
        watched.forEach((name, each) -> each.update(
                all.stream().filter(plugin -> plugin.toString().equals(name)).toList()));
        alarm(
                "plugin-hanging",
                Watched::hanging,
                "Look at what the plug-in waits for, with jstack in the threads named plugin-*; the clients that need its"
                        + " answer are denied or refused meanwhile.");
        alarm("plugin-failing", Watched::failing, "Look for the plug-in's errors in the server.log.");
        alarm(
                "plugin-slow",
                Watched::slow,
                "Look at the service that the plug-in asks, or let it cache answers; the clients that need them wait as"
                        + " long.");
    }

    private void alarm(String name, Function<Watched, @Nullable String> check, String remedy) {
        List<String> problems = new ArrayList<>();
        watched.forEach((plugin, each) -> {
            String problem = each.state.instances().isEmpty() ? null : check.apply(each);
            if (problem != null) {
                problems.add("the plug-in " + plugin + " " + problem);
            }
        });
        if (problems.isEmpty()) {
            alarms.clear(name);
        } else {
            alarms.raise(name, Alarm.Level.WARNING, String.join("; ", problems), remedy);
        }
    }

    private Watched watch(Plugin<?> plugin) {
        Watched each = new Watched();
        String[] tags = {"key", plugin.key(), "class", plugin.className()};
        group.meter("CallsPerSec", () -> each.count(PluginMetric.CALLS), tags);
        group.meter("ErrorsPerSec", () -> each.count(PluginMetric.ERRORS), tags);
        group.meter("TimeoutsPerSec", () -> each.count(PluginMetric.TIMEOUTS), tags);
        group.meter("SlowCallsPerSec", () -> each.count(PluginMetric.SLOW), tags);
        group.meter("CallMicrosPerSec", () -> each.count(PluginMetric.MICROS), tags);
        group.gauge("CallsInFlight", each::inFlight, tags);
        group.gauge("OldestCallMs", each::oldestMs, tags);
        return each;
    }

    /** The instances of one class under one key, such as those of several listeners. Any thread reads the counts. */
    private static final class Watched {

        private record State(List<Plugin<?>> instances, Map<PluginMetric, Long> ofRemoved) {}

        private final ArrayDeque<Map<PluginMetric, Long>> history = new ArrayDeque<>(List.of(Map.of()));
        private volatile State state = new State(List.of(), Map.of());

        void update(List<Plugin<?>> now) {
            Map<PluginMetric, Long> ofRemoved = new EnumMap<>(PluginMetric.class);
            Map<PluginMetric, Long> counts = new EnumMap<>(PluginMetric.class);
            for (PluginMetric metric : PluginMetric.values()) {
                ofRemoved.put(
                        metric,
                        state.ofRemoved().getOrDefault(metric, 0L)
                                + state.instances().stream()
                                        .filter(plugin -> !now.contains(plugin))
                                        .mapToLong(plugin -> plugin.counts().get(metric))
                                        .sum());
            }
            state = new State(now, ofRemoved);
            for (PluginMetric metric : PluginMetric.values()) {
                counts.put(metric, count(metric));
            }
            history.add(counts);
            if (history.size() > TICKS_OF_MINUTE + 1) {
                history.remove();
            }
        }

        long count(PluginMetric metric) {
            State now = state;
            return now.ofRemoved().getOrDefault(metric, 0L)
                    + now.instances().stream()
                            .mapToLong(plugin -> plugin.counts().get(metric))
                            .sum();
        }

        int inFlight() {
            return state.instances().stream().mapToInt(Plugin::inFlight).sum();
        }

        long oldestMs() {
            return state.instances().stream()
                    .mapToLong(Plugin::oldestCallMs)
                    .max()
                    .orElse(0);
        }

        private long inMinute(PluginMetric metric) {
            return history.getLast().getOrDefault(metric, 0L)
                    - history.getFirst().getOrDefault(metric, 0L);
        }

        @Nullable
        String hanging() {
            if (state.instances().stream().anyMatch(Plugin::hangs)) {
                return "has not returned from a call for " + oldestMs() / 1_000 + " s";
            }
            long timeouts = inMinute(PluginMetric.TIMEOUTS);
            return timeouts == 0 ? null : "did not answer " + timeouts + " of the last minute's calls in time";
        }

        @Nullable
        String failing() {
            long errors = inMinute(PluginMetric.ERRORS);
            return errors == 0
                    ? null
                    : "failed in " + errors + " of the last minute's calls, last with "
                            + state.instances().stream()
                                    .map(Plugin::lastError)
                                    .filter(Objects::nonNull)
                                    .distinct()
                                    .collect(Collectors.joining(" and "));
        }

        /** Among many calls, a pause of the process makes a few slow. */
        @Nullable
        String slow() {
            long slow = inMinute(PluginMetric.SLOW);
            long ended = inMinute(PluginMetric.ENDED);
            boolean isLong = slow * 100 >= ended || inMinute(PluginMetric.SLOW_MICROS) >= LONG_MICROS;
            return slow < FEW_CALLS || !isLong
                    ? null
                    : "took " + inMinute(PluginMetric.SLOW_MICROS) / slow / 1_000 + " ms on average in " + slow
                            + " of the last minute's " + ended + " calls";
        }
    }
}
