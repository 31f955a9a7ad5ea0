package io.moldau.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A broker's configuration: immutable, validated as a whole, grouped by component.
 *
 * @param settings every key by name with its source, for DescribeConfigs and for keys outside the groups
 * @param brokerId -1 if the id comes from meta.properties or is generated in ZooKeeper
 * @param rack null if not set
 * @param warnings unknown keys and keys without effect, for the log at start
 */
public record BrokerConfig(
        Settings settings,
        int brokerId,
        @Nullable String rack,
        ZooKeeperConfig zooKeeper,
        QuorumConfig quorum,
        NetworkConfig network,
        StorageConfig storage,
        ReplicationConfig replication,
        ThrottleConfig throttle,
        TopicCreationConfig topicCreation,
        CoordinatorConfig coordinator,
        ControlConfig control,
        AuthorizerConfig authorizer,
        GroupConfig groups,
        RulesConfig rules,
        TransactionConfig transactions,
        HttpConfig http,
        List<String> warnings) {

    /**
     * Reads and validates a broker's properties.
     *
     * @throws ConfigException with every problem, if there is any
     */
    public static BrokerConfig of(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        validation.values(KeyTable.broker(), properties);
        validation.throwIfRefused();
        Settings settings =
                Settings.of(KeyTable.broker(), withRemoteLevel(withBothIds(withoutRuntimeKeys(properties))));
        if (RemoteConfig.of(settings).isKafkas()) {
            validation.problem(RemoteConfig.KAFKA_PLUGIN + "=" + settings.getString(RemoteConfig.KAFKA_PLUGIN) + ": "
                    + RemoteConfig.KAFKA_TIERED + "; " + RemoteConfig.KAFKA_TIERED_REMEDY);
        }
        if (!settings.getList("process.roles").isEmpty()) {
            validation.problem("process.roles: Moldau has no such roles; remove the key and set zookeeper.connect or"
                    + " quorum.voters, or leave all out for an embedded ZooKeeper");
        }
        ConsumerProtocolConfig.warnings(settings).forEach(validation::warning);
        BrokerConfig config = of(settings, validation);
        config.contradiction().ifPresent(validation::problem);
        validation.throwIfRefused();
        return config;
    }

    static BrokerConfig of(Settings settings, ConfigValidation validation) {
        NetworkConfig network = NetworkConfig.of(settings, validation);
        return new BrokerConfig(
                settings,
                brokerId(settings, validation),
                settings.findString("broker.rack"),
                ZooKeeperConfig.of(settings, validation),
                QuorumConfig.of(settings, network, validation),
                network,
                StorageConfig.of(settings, validation),
                ReplicationConfig.of(settings, validation),
                ThrottleConfig.of(settings),
                TopicCreationConfig.of(settings),
                CoordinatorConfig.of(settings, "offsets.load.buffer.size"),
                ControlConfig.of(settings),
                AuthorizerConfig.of(settings, validation),
                GroupConfig.of(settings),
                RulesConfig.of(settings),
                TransactionConfig.of(settings),
                HttpConfig.of(settings, validation),
                validation.warnings());
    }

    /**
     * A copy of properties that Kafka may have run with, without the misspelt keys and without the invalid values of keys that
     * have no effect. A key stays, and is refused later, if it protects something, names the cluster or is Moldau's own.
     *
     * @param warnings receives one line for each key that is left out
     */
    public static Map<String, String> withoutHarmlessErrors(Map<String, String> properties, Consumer<String> warnings) {
        return ConfigValidation.withoutHarmlessErrors(properties, warnings);
    }

    /** Describes topic defaults that are individually valid but contradict each other; empty if there are none. */
    public Optional<String> contradiction() {
        if (settings.getLong("log.retention.ms") == 0) {
            return Optional.of("log.retention.minutes or log.retention.hours is 0: must be -1 or at least 1");
        }
        return settings.orderProblem("log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms");
    }

    /** Whether the broker connects to ZooKeeper; beside a quorum only if {@code zookeeper.connect} is set. */
    public boolean usesZooKeeper() {
        return !quorum.enabled() || !zooKeeper.embedded();
    }

    /** Whether the process takes part in the quorum without being a broker. */
    public boolean isQuorumOnly() {
        return settings.getBoolean(QuorumListener.ONLY);
    }

    /** The milliseconds of silence after which this broker may count as hung; 0 if only its session shows that. */
    public int hangTimeoutMs() {
        return settings.getInt("moldau.broker.hang.timeout.ms");
    }

    /** How long the session with the metadata store may outlive its process. */
    public int sessionTimeoutMs() {
        return Math.max(
                usesZooKeeper() ? zooKeeper.sessionTimeoutMs() : 0, quorum.enabled() ? quorum.sessionTimeoutMs() : 0);
    }

    /** Sets both broker.id and node.id, as Kafka does; broker.id wins if they differ. */
    private static Map<String, String> withBothIds(Map<String, String> properties) {
        Map<String, String> both = new TreeMap<>(properties);
        String id = properties.getOrDefault("broker.id", properties.get("node.id"));
        if (id != null) {
            both.put("broker.id", id);
            both.put("node.id", id);
        }
        return both;
    }

    /** An operator who turns tiered storage on wants its feature; a level that is stored for all brokers still overrules this. */
    private static Map<String, String> withRemoteLevel(Map<String, String> properties) {
        Map<String, String> all = new TreeMap<>(properties);
        if (KeyTable.broker().get(RemoteConfig.ENABLE).findIn(properties) instanceof Boolean isOn && isOn) {
            all.putIfAbsent(Feature.REMOTE.key(), "1");
        }
        return all;
    }

    private static Map<String, String> withoutRuntimeKeys(Map<String, String> properties) {
        Map<String, String> others = new TreeMap<>(properties);
        others.keySet().removeIf(name -> {
            ConfigKey key = KeyTable.broker().find(name);
            return key != null && key.scope() == UpdateScope.RUNTIME_ONLY;
        });
        return others;
    }

    /**
     * This configuration with the dynamic settings that the cluster stores. A stored setting never causes an error:
     * invalid ones are left out, and so are listeners that contradict each other or the properties;
     * topic defaults with a {@link #contradiction} do take effect.
     *
     * @param ignored receives one line for each setting that is left out or takes no effect for such a reason
     */
    public BrokerConfig withOverrides(BrokerOverrides overrides, Consumer<String> ignored) {
        BrokerOverrides valid = overrides.valid(ignored);
        BrokerOverrides.unsupportedIn(valid.own()).forEach(ignored);
        BrokerOverrides.unsupportedIn(valid.defaults()).forEach(ignored);
        ConfigValidation validation = new ConfigValidation();
        BrokerConfig config = of(settings.withOverrides(valid), validation);
        if (validation.clean()) {
            return config;
        }
        validation.problems().forEach(ignored);
        ConfigValidation others = new ConfigValidation();
        BrokerConfig without = of(settings.withOverrides(valid.withoutEndpoints()), others);
        return others.problems().containsAll(validation.problems()) ? config : without;
    }

    /**
     * Reads a properties file's content with {@code --override key=value} pairs on top; a later pair wins.
     *
     * @throws ConfigException with every problem, if there is any
     */
    public static BrokerConfig of(Properties file, List<String> overrides) {
        return of(merged(file, overrides));
    }

    /**
     * A properties file's content with {@code --override key=value} pairs on top; a later pair wins.
     *
     * @throws ConfigException that names the malformed pairs
     */
    public static Map<String, String> merged(Properties file, List<String> overrides) {
        Map<String, String> properties = new TreeMap<>();
        file.stringPropertyNames().forEach(name -> properties.put(name, file.getProperty(name)));
        List<String> malformed = overrides.stream()
                .filter(pair -> pair.indexOf('=') < 1)
                .map(pair -> "--override " + pair + ": must be key=value")
                .toList();
        if (!malformed.isEmpty()) {
            throw new ConfigException(malformed);
        }
        for (String pair : overrides) {
            int equals = pair.indexOf('=');
            properties.put(pair.substring(0, equals).strip(), pair.substring(equals + 1));
        }
        return properties;
    }

    private static int brokerId(Settings settings, ConfigValidation validation) {
        int id = settings.getInt("broker.id");
        boolean generated = settings.getBoolean("broker.id.generation.enable");
        int lastReserved = settings.getInt("reserved.broker.max.id");
        if (generated && id > lastReserved) {
            validation.problem("broker.id=" + id + ": must be at most reserved.broker.max.id=" + lastReserved
                    + "; higher numbers are for generated ids");
        }
        if (!generated && id < 0) {
            validation.problem("broker.id=" + id + ": must be set, as broker.id.generation.enable=false");
        }
        return id;
    }
}
