package io.moldau.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LazyPluginsTest {

    private static final BrokerConfig WITHOUT = BrokerConfig.of(Map.of());
    private static final BrokerConfig WITH = BrokerConfig.of(Map.of("create.topic.policy.class.name", "a.B"));

    private final List<String> steps = new ArrayList<>();
    private final LazyPlugins plugins = new LazyPlugins(() -> {
        steps.add("load");
        return new Recording();
    });

    @Test
    void aChangeThatNamesTheFirstPluginLoadsTheModuleAndRepeatsTheStart() {
        plugins.prepare(WITHOUT);
        plugins.configure(1, "c", WITHOUT);
        plugins.start(List.of());
        assertThat(plugins.threadFor(WITHOUT)).isNull();
        assertThat(steps).isEmpty();

        assertThat(plugins.threadFor(WITH)).isNotNull();
        assertThat(plugins.threadFor(WITHOUT)).isNotNull();
        plugins.validate(WITH);
        plugins.validate(WITH);
        assertThat(steps).containsExactly("load", "prepare", "configure", "start", "validate", "validate");
    }

    @Test
    void aStoredSettingLoadsItBeforeTheListenersOpen() {
        plugins.prepare(WITHOUT);
        plugins.configure(1, "c", WITH);

        assertThat(steps).containsExactly("load", "prepare", "configure");
    }

    private final class Recording implements Plugins {

        @Override
        public List<Plugin<?>> all() {
            return List.of();
        }

        @Override
        public void prepare(BrokerConfig config) {
            steps.add("prepare");
        }

        @Override
        public void configure(int brokerId, String clusterId, BrokerConfig config) {
            steps.add("configure");
        }

        @Override
        public void start(List<Endpoint> advertised) {
            steps.add("start");
        }

        @Override
        public void validate(BrokerConfig proposed) {
            steps.add("validate");
        }
    }
}
