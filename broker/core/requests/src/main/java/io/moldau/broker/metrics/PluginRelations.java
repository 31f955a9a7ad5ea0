package io.moldau.broker.metrics;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PluginMetric;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.relations.View;
import java.util.concurrent.CompletableFuture;

/** The relation over this broker's plug-ins. Any thread. */
public record PluginRelations(int brokerId, Plugins plugins) {

    public Source<?> source() {
        // The names of the classes are settings of the broker.
        return new Source<>(view(), Scope.EACH_BROKER, () -> CompletableFuture.completedFuture(plugins.all()))
                .requiring(Permission.DESCRIBE_CLUSTER_CONFIGS);
    }

    private View<Plugin<?>> view() {
        return View.<Plugin<?>>named("plugins", "A plug-in that a broker calls, with its counts since its creation")
                .integer("broker", "The id of the broker", plugin -> brokerId)
                .text("setting", "The key that names it", Plugin::key)
                .text("class_name", "Its class", Plugin::className)
                .integer("calls", "The calls that have begun", count(PluginMetric.CALLS))
                .integer("errors", "The calls that have thrown, or found too many waiting", count(PluginMetric.ERRORS))
                .integer("timeouts", "The calls on which the broker has given up", count(PluginMetric.TIMEOUTS))
                .integer(
                        "slow_calls", "The calls that took " + Plugin.SLOW_MS + " ms or more", count(PluginMetric.SLOW))
                .real(
                        "mean_ms",
                        "The mean time of the calls that have ended",
                        plugin -> plugin.counts().get(PluginMetric.MICROS)
                                / 1e3
                                / Math.max(1, plugin.counts().get(PluginMetric.ENDED)))
                .integer("in_flight", "The calls that run now", Plugin::inFlight)
                .integer("oldest_call_ms", "How long the oldest of them has run; 0 without one", Plugin::oldestCallMs)
                .text("last_error", "The class of the last exception; null without one", Plugin::lastError);
    }

    private static View.Getter<Plugin<?>, Number> count(PluginMetric metric) {
        return plugin -> plugin.counts().get(metric);
    }
}
