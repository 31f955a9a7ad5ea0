package com.example.plugins;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;

/** Gives the client ids TEAM-* the producer quota that is stored for the user TEAM, and records each distinct call. */
public final class TeamQuotas implements ClientQuotaCallback {

    private final Recorder recorder = new Recorder("quotas");
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Map<String, Double> limits = new ConcurrentHashMap<>();

    private void record(String call) {
        if (seen.add(call)) {
            recorder.record(call);
        }
    }

    @Override
    public void configure(Map<String, ?> configs) {
        record("configure " + configs.get("broker.id"));
    }

    @Override
    public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
        if (type == ClientQuotaType.PRODUCE && clientId.contains("-member")) {
            record("tags " + principal + " " + clientId);
            return Map.of("team", clientId.substring(0, clientId.indexOf('-')));
        }
        return Map.of("team", "none");
    }

    @Override
    public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
        return type == ClientQuotaType.PRODUCE ? limits.get(tags.get("team")) : null;
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double limit) {
        limits.put(entity.configEntities().get(0).name(), limit);
        record("update " + type + " " + describe(entity) + " " + limit);
    }

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
        record("remove " + type + " " + describe(entity));
    }

    private static String describe(ClientQuotaEntity entity) {
        return entity + " "
                + entity.configEntities().stream()
                        .map(part -> part.entityType() + "=" + part.name())
                        .toList();
    }

    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
        return false;
    }

    @Override
    public boolean updateClusterMetadata(Cluster cluster) {
        if (cluster.topics().contains("t")) {
            record("cluster " + cluster.controller().id() + " " + new TreeSet<>(cluster.topics()) + " "
                    + cluster.partitionsForTopic("t"));
        }
        return false;
    }

    @Override
    public void close() {
        record("close");
    }
}
