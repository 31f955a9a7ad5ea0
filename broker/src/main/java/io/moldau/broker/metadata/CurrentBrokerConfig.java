package io.moldau.broker.metadata;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's configuration in force: the cluster's dynamic settings for this broker override those for all brokers,
 * which override the properties file (KIP-226). Any thread may read; changes arrive on the store's loop.
 */
public final class CurrentBrokerConfig implements Supplier<BrokerConfig> {

    private static final Logger LOG = LoggerFactory.getLogger(CurrentBrokerConfig.class);

    private final ConfigEntity own;
    private final BrokerConfig properties;
    private final StoredConfigs stored;
    private final List<Consumer<BrokerConfig>> listeners = new ArrayList<>();
    private BrokerOverrides overrides;
    private volatile BrokerConfig current;

    /** Starts from the settings in {@code stored} and applies every later change. */
    public CurrentBrokerConfig(int brokerId, BrokerConfig properties, StoredConfigs stored) {
        this.own = ConfigEntity.broker(brokerId);
        this.properties = properties;
        this.stored = stored;
        this.overrides = overrides();
        this.current = properties.withOverrides(overrides, problem -> LOG.warn("stored setting ignored: {}", problem));
        stored.listen((entity, config) -> onConfig(entity));
    }

    @Override
    public BrokerConfig get() {
        return current;
    }

    /** Notifies {@code listener} of each change, on the store's loop. Called at startup only. */
    public void listen(Consumer<BrokerConfig> listener) {
        listeners.add(listener);
    }

    private BrokerOverrides overrides() {
        return new BrokerOverrides(stored.of(own), stored.of(ConfigEntity.defaultBroker()));
    }

    private void onConfig(ConfigEntity entity) {
        if (entity.equals(own) || entity.equals(ConfigEntity.defaultBroker())) {
            LOG.info(
                    "{}: {} settings at run time",
                    entity.path(),
                    stored.of(entity).size());
            BrokerOverrides before = overrides;
            overrides = overrides();
            current = properties.withOverrides(overrides, problem -> LOG.warn("stored setting ignored: {}", problem));
            overrides
                    .changedSince(before)
                    .forEach(name -> BrokerOverrides.caveatOf(name)
                            .ifPresent(caveat -> LOG.warn("{}: {}", entity.path(), caveat)));
            listeners.forEach(listener -> listener.accept(current));
        }
    }
}
