package io.moldau.report;

import io.moldau.admin.QuotaAdmin;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Client quotas in memory. */
final class FakeQuotas implements QuotaAdmin {

    private final SortedMap<QuotaEntity, SortedMap<String, Double>> quotas = new TreeMap<>();

    @Override
    public CompletableFuture<SortedMap<QuotaEntity, SortedMap<String, Double>>> describe() {
        return CompletableFuture.completedFuture(new TreeMap<>(quotas));
    }

    @Override
    public CompletableFuture<Void> alter(QuotaEntity entity, Map<QuotaType, Double> set, Set<QuotaType> removed) {
        SortedMap<String, Double> limits = quotas.computeIfAbsent(entity, added -> new TreeMap<>());
        set.forEach((type, limit) -> limits.put(type.key(), limit));
        removed.forEach(type -> limits.remove(type.key()));
        quotas.values().removeIf(Map::isEmpty);
        return CompletableFuture.completedFuture(null);
    }
}
