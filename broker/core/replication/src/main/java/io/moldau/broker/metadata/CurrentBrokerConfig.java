package io.moldau.broker.metadata;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.KeyTable;
import io.moldau.config.PluginConfig;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This broker's configuration in force: the cluster's dynamic settings for this broker override those for all brokers,
 * which override the properties file (KIP-226). A stored setting of the listeners is in force only after {@link
 * #putInForce}. Any thread may read; changes arrive on the store's loop.
 */
public final class CurrentBrokerConfig implements Supplier<BrokerConfig> {

    private static final Logger LOG = LoggerFactory.getLogger(CurrentBrokerConfig.class);

    private final ConfigEntity own;
    private final BrokerConfig properties;
    private final StoredConfigs stored;
    private final List<Consumer<BrokerConfig>> listeners = new ArrayList<>();
    private Map<String, String> ofListeners;
    private BrokerOverrides overrides;
    private volatile BrokerConfig current;

    /** Starts from the settings in {@code stored} and applies every later change. */
    public CurrentBrokerConfig(int brokerId, BrokerConfig properties, StoredConfigs stored) {
        this.own = ConfigEntity.broker(brokerId);
        this.properties = properties;
        this.stored = stored;
        this.ofListeners = storedOfListeners();
        this.overrides = overrides(ofListeners);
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

    /** This broker's stored settings that open, close or advertise listeners. */
    public Map<String, String> storedOfListeners() {
        Map<String, String> some = new HashMap<>(stored.of(own));
        some.keySet().removeIf(name -> !BrokerOverrides.isOfListeners(name));
        return some;
    }

    /** Those of them that are in force. On the store's loop. */
    public Map<String, String> ofListeners() {
        return ofListeners;
    }

    /**
     * Derives, on any thread, the configuration that would be in force with these settings of the listeners. The
     * supplier throws a {@link ConfigException} if some of them are invalid or contradict each other.
     */
    public Supplier<BrokerConfig> withListeners(Map<String, String> settings) {
        BrokerOverrides wanted = overrides(settings);
        return () -> {
            List<String> problems = new ArrayList<>();
            BrokerConfig config = properties.withOverrides(wanted, problems::add);
            if (!config.settings().explicit().keySet().containsAll(settings.keySet())) {
                throw new ConfigException(problems);
            }
            return config;
        };
    }

    /** Notes that the listeners have these settings now. On the store's loop. */
    public void putInForce(Map<String, String> settings) {
        if (!settings.equals(ofListeners)) {
            ofListeners = settings;
            update(own);
        }
    }

    private BrokerOverrides overrides(Map<String, String> ofTheListeners) {
        Map<String, String> all = new HashMap<>(stored.of(own));
        all.keySet().removeIf(BrokerOverrides::isOfListeners);
        all.putAll(ofTheListeners);
        return new BrokerOverrides(all, stored.of(ConfigEntity.defaultBroker()));
    }

    private void onConfig(ConfigEntity entity) {
        if (entity.equals(own) || entity.equals(ConfigEntity.defaultBroker())) {
            LOG.info(
                    "{}: {} settings at run time",
                    entity.path(),
                    stored.of(entity).size());
            update(entity);
        }
    }

    private void update(ConfigEntity entity) {
        BrokerOverrides before = overrides;
        overrides = overrides(ofListeners);
        current = properties.withOverrides(overrides, problem -> LOG.warn("stored setting ignored: {}", problem));
        boolean hasPlugins = PluginConfig.of(current.settings()).isNeeded();
        overrides.changedSince(before).stream()
                .filter(name -> !hasPlugins || KeyTable.broker().find(name) != null)
                .forEach(name ->
                        BrokerOverrides.caveatOf(name).ifPresent(caveat -> LOG.warn("{}: {}", entity.path(), caveat)));
        listeners.forEach(listener -> listener.accept(current));
    }
}
