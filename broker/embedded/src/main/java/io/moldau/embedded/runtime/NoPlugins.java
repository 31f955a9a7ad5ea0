package io.moldau.embedded.runtime;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig;
import io.moldau.protocol.runtime.Background;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Refuses the settings that name a plug-in: without it a broker would allow what the plug-in forbids. */
record NoPlugins(Background threads) implements Plugins {

    /** @throws ConfigException that names each plug-in */
    static void require(BrokerConfig config) {
        List<String> problems = problems(config);
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private static List<String> problems(BrokerConfig config) {
        return PluginConfig.of(config.settings()).classes().stream()
                .filter(named -> !named.key().equals("metric.reporters")) // protects nothing, and is ignored
                .map(named -> named + ": an embedded broker runs no plug-ins; start one with bin/moldau or the image")
                .toList();
    }

    @Override
    public List<Plugin<?>> all() {
        return List.of();
    }

    @Override
    public @Nullable Background threadFor(BrokerConfig config) {
        return problems(config).isEmpty() ? null : threads;
    }

    @Override
    public void validate(BrokerConfig proposed) {
        require(proposed);
    }
}
