package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig.Named;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.network.ListenerReconfigurable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plug-ins that follow dynamic settings (KIP-226). Each hears only of changes of the keys that it names. One thread at
 * a time validates or reconfigures; any adds and removes.
 */
final class Reconfigurables {

    private static final Logger LOG = LoggerFactory.getLogger(Reconfigurables.class);

    private final PluginHost host;
    private final List<Follower> followers = new CopyOnWriteArrayList<>();

    Reconfigurables(PluginHost host) {
        this.host = host;
    }

    /** @param config that the instance has been configured with */
    void add(Named name, Reconfigurable instance, @Nullable String listener, BrokerConfig config) {
        followers.add(new Follower(name, instance, listener, config));
    }

    @SuppressWarnings("ReferenceEquality") // equals is the plug-in's code
    void remove(Object instance) {
        followers.removeIf(follower -> follower.instance == instance);
    }

    /** @throws ConfigException with the reason of the first that refuses */
    void validate(BrokerConfig current, BrokerConfig proposed) {
        for (Follower follower : followers) {
            follower.ifChanged(
                    current, proposed, "validateReconfiguration", follower.instance::validateReconfiguration);
        }
    }

    void reconfigure(BrokerConfig config) {
        for (Follower follower : followers) {
            try {
                // The broker that stored the change may not have this plug-in, so Kafka validates once more.
                follower.ifChanged(follower.applied, config, "reconfigure", values -> {
                    follower.instance.validateReconfiguration(values);
                    follower.instance.reconfigure(values);
                });
                follower.applied = config;
            } catch (ConfigException e) {
                LOG.warn("a plug-in keeps its old settings: {}", e.getMessage());
            }
        }
    }

    private final class Follower {

        final Named name;
        final Reconfigurable instance;
        final @Nullable String listener;
        volatile BrokerConfig applied;

        /** Stays set while a call hangs, so that no second one joins it. */
        volatile boolean isCalled;

        /** Known since the last call. */
        volatile View view = new View(null, List.of());

        Follower(Named name, Reconfigurable instance, @Nullable String listener, BrokerConfig applied) {
            this.name = name;
            this.instance = instance;
            this.listener = listener;
            this.applied = applied;
        }

        void ifChanged(BrokerConfig before, BrokerConfig after, String step, Consumer<Map<String, ?>> work) {
            if (isCalled) {
                if (view.differ(before, after)) {
                    throw new ConfigException(name + ": it has not returned from an earlier change of its settings");
                }
                return;
            }
            isCalled = true;
            host.run(name.setting(), name.className(), step, () -> {
                try {
                    view = new View(
                            listener == null && instance instanceof ListenerReconfigurable own
                                    ? own.listenerName().value()
                                    : listener,
                            List.copyOf(instance.reconfigurableConfigs()));
                    if (view.differ(before, after)) {
                        work.accept(view.values(after));
                    }
                } finally {
                    isCalled = false;
                }
            });
        }
    }

    /** The settings that one plug-in follows. */
    private record View(@Nullable String listener, List<String> keys) {

        Map<String, @Nullable Object> values(BrokerConfig config) {
            return KafkaValues.withCustom(
                    listener == null ? KafkaValues.defined(config) : KafkaValues.defined(config, listener), config);
        }

        boolean differ(BrokerConfig before, BrokerConfig after) {
            Map<String, ?> old = listener == null ? KafkaValues.originals(before) : values(before);
            Map<String, ?> next = listener == null ? KafkaValues.originals(after) : values(after);
            return keys.stream().anyMatch(key -> !Objects.equals(old.get(key), next.get(key)));
        }
    }
}
