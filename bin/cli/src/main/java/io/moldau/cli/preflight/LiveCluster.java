package io.moldau.cli.preflight;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Probe;
import io.moldau.admin.UnreachableException;
import io.moldau.config.ConfigSource;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.report.Pause;
import io.moldau.report.health.Check;
import io.moldau.report.health.FactCollector;
import io.moldau.report.health.Facts;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the running brokers say.
 *
 * @param settings of each broker that describes them, by key
 */
record LiveCluster(Facts facts, Map<Integer, Map<String, ConfigValue>> settings) {

    /** Asks the brokers; null if none describes the cluster. Blocks. */
    static @Nullable LiveCluster read(Admin admin, InstantSource clock, Pause pause, Report report) {
        FactCollector collector = new FactCollector(admin, clock, pause);
        Facts facts;
        try {
            facts = collector.collect(Set.of("min.insync.replicas", TopicConfig.UNCONFIRMED));
        } catch (ApiException | UnreachableException e) {
            report.gap("the running brokers, their versions and their health: " + e.getMessage()
                    + "; name a broker with --bootstrap, and give client settings for TLS or SASL with --config");
            return null;
        }
        collector.gaps().forEach(report::gap);
        Map<Integer, Map<String, ConfigValue>> settings = new TreeMap<>();
        for (BrokerDescription broker : facts.cluster().brokers()) {
            String what = "the settings of broker " + broker.id();
            if (facts.probes().get(broker.id()) instanceof Probe.Failed failed) {
                report.gap(what + " and its version: " + failed.message());
            } else {
                report.await(what, admin.configs().describe(ConfigResource.broker(broker.id())))
                        .ifPresent(values -> settings.put(
                                broker.id(),
                                values.stream()
                                        .collect(Collectors.toMap(
                                                ConfigValue::name,
                                                value -> value,
                                                (one, other) -> one,
                                                TreeMap::new))));
            }
        }
        return new LiveCluster(facts, settings);
    }

    /** The ids of the registered brokers. */
    List<Integer> brokers() {
        return facts.cluster().brokers().stream().map(BrokerDescription::id).toList();
    }

    /** Whether the broker has answered, and offers this API. */
    boolean offers(int broker, ApiKey api) {
        return facts.probes().get(broker) instanceof Probe.Answered answered
                && answered.apis().containsKey((int) api.id());
    }

    boolean isMoldau(int broker) {
        return offers(broker, ApiKey.DESCRIBE_BROKER);
    }

    /** The brokers that have answered as Kafka does. */
    List<Integer> kafkaBrokers() {
        return brokers().stream()
                .filter(id -> facts.probes().get(id) instanceof Probe.Answered && !isMoldau(id))
                .toList();
    }

    /** The value in force on a broker; empty if there is none, or if it is secret or unknown. */
    String value(int broker, String key) {
        ConfigValue found = settings.getOrDefault(broker, Map.of()).get(key);
        return found == null ? "" : Objects.requireNonNullElse(found.value(), "");
    }

    /** The value that one source gives a key on a broker, whether or not it is in force. */
    Optional<String> value(int broker, String key, ConfigSource source) {
        return Optional.ofNullable(settings.getOrDefault(broker, Map.of()).get(key)).stream()
                .flatMap(found -> found.layers().stream())
                .filter(layer -> layer.source() == source && layer.name().equals(key))
                .flatMap(layer -> Stream.ofNullable(layer.value()))
                .findFirst();
    }

    /** "broker 1" or "brokers 1, 2". */
    static String named(Collection<Integer> brokers) {
        return (brokers.size() == 1 ? "broker " : "brokers ") + Check.some(brokers);
    }
}
