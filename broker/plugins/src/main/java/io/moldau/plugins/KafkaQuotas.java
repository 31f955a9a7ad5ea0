package io.moldau.plugins;

import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.quota.QuotaCallbackPort;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.protocol.security.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntity;
import org.apache.kafka.server.quota.ClientQuotaEntity.ConfigEntityType;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.Nullable;

/** A quota callback behind its port. The limit of a set of tags holds until the callback or an update says otherwise. Any thread. */
final class KafkaQuotas implements QuotaCallbackPort {

    /** For each type. Tags may contain the ids that clients choose. */
    private static final int MAX_LIMITS = 10_000;

    private static final int MAX_TAG_CHARS = 512;

    private static final List<QuotaType> TYPES =
            List.of(QuotaType.PRODUCE, QuotaType.FETCH, QuotaType.REQUEST, QuotaType.CONTROLLER_MUTATION);

    private record Part(ConfigEntityType entityType, String name, String text) implements ConfigEntity {

        static Part of(String name, String kind, ConfigEntityType named, ConfigEntityType byDefault) {
            return name.equals(QuotaEntity.DEFAULT)
                    ? new Part(byDefault, "<default>", "default " + kind)
                    : new Part(
                            named,
                            name,
                            kind + " " + (named == ConfigEntityType.USER ? StoredNames.encode(name) : name));
        }

        @Override
        public String toString() {
            return text;
        }
    }

    private record Entity(List<ConfigEntity> configEntities) implements ClientQuotaEntity {
        @Override
        public String toString() {
            return configEntities.stream().map(Object::toString).collect(Collectors.joining(" "));
        }
    }

    private final ClientQuotaCallback callback;
    private final String clusterId;
    private final String listener;

    /** A reset removes the map of a type, so a limit that was asked for before the reset does not outlive it. */
    private final Map<QuotaType, Map<Map<String, String>, Optional<Double>>> limits = new ConcurrentHashMap<>();

    KafkaQuotas(ClientQuotaCallback callback, String clusterId, String listener) {
        this.callback = callback;
        this.clusterId = clusterId;
        this.listener = listener;
    }

    @Override
    public Map<QuotaType, Tagged> quotasOf(Identity identity, String clientId) {
        KafkaPrincipal principal = RequestContexts.principal(identity);
        Map<QuotaType, Tagged> quotas = new EnumMap<>(QuotaType.class);
        for (QuotaType type : TYPES) {
            Map<String, String> tags = Collections.unmodifiableMap(
                    new HashMap<>(callback.quotaMetricTags(inKafka(type), principal, clientId)));
            if (callback.quotaResetRequired(inKafka(type))) {
                limits.remove(type);
            }
            limitOf(type, tags).ifPresent(limit -> quotas.put(type, new Tagged(withoutNulls(tags), limit)));
        }
        return quotas;
    }

    private Optional<Double> limitOf(QuotaType type, Map<String, String> tags) {
        Map<Map<String, String>, Optional<Double>> known =
                limits.computeIfAbsent(type, any -> new ConcurrentHashMap<>());
        if (known.containsKey(tags)) {
            return Objects.requireNonNull(known.get(tags));
        }
        Optional<Double> limit = Optional.ofNullable(callback.quotaLimit(inKafka(type), tags));
        if (known.size() >= MAX_LIMITS) {
            limits.remove(type, known);
        } else if (tags.toString().length() <= MAX_TAG_CHARS) {
            known.put(tags, limit);
        }
        return limit;
    }

    private static Map<String, String> withoutNulls(Map<String, String> tags) {
        Map<String, String> present = new HashMap<>(tags);
        present.values().removeIf(Objects::isNull);
        return present;
    }

    @Override
    public void updateQuota(QuotaType type, QuotaEntity entity, @Nullable Double limit) {
        List<ConfigEntity> parts = new ArrayList<>();
        entity.names()
                .forEach((kind, name) -> parts.add(
                        kind.equals(QuotaEntity.USER)
                                ? Part.of(name, kind, ConfigEntityType.USER, ConfigEntityType.DEFAULT_USER)
                                : Part.of(name, kind, ConfigEntityType.CLIENT_ID, ConfigEntityType.DEFAULT_CLIENT_ID)));
        if (limit == null) {
            callback.removeQuota(inKafka(type), new Entity(List.copyOf(parts)));
        } else {
            callback.updateQuota(inKafka(type), new Entity(List.copyOf(parts)), limit);
        }
        limits.remove(type);
    }

    @Override
    public void updateCluster(
            int controllerId,
            Map<Integer, BrokerRegistration> brokers,
            Map<String, Collection<PartitionMetadata>> topics) {
        if (callback.updateClusterMetadata(KafkaNodes.cluster(clusterId, listener, controllerId, brokers, topics))) {
            limits.clear();
        }
    }

    private static ClientQuotaType inKafka(QuotaType type) {
        return ClientQuotaType.valueOf(type.name());
    }
}
