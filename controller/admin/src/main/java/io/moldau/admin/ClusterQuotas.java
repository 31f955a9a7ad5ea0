package io.moldau.admin;

import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntityData;
import io.moldau.protocol.message.AlterClientQuotasRequest.EntryData;
import io.moldau.protocol.message.AlterClientQuotasRequest.OpData;
import io.moldau.protocol.message.AlterClientQuotasResponse;
import io.moldau.protocol.message.DescribeClientQuotasRequest;
import io.moldau.protocol.message.DescribeClientQuotasResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** {@link QuotaAdmin} over Kafka's protocol (KIP-546): any broker answers. */
final class ClusterQuotas implements QuotaAdmin {

    private final RequestRouter router;

    ClusterQuotas(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<SortedMap<QuotaEntity, SortedMap<String, Double>>> describe() {
        return router.sendToAny(new DescribeClientQuotasRequest(List.of(), false), DescribeClientQuotasResponse.class)
                .thenApply(ClusterQuotas::quotas);
    }

    private static SortedMap<QuotaEntity, SortedMap<String, Double>> quotas(DescribeClientQuotasResponse response) {
        ResponseErrors.check(response.errorCode(), response.errorMessage());
        SortedMap<QuotaEntity, SortedMap<String, Double>> quotas = new TreeMap<>();
        List<DescribeClientQuotasResponse.EntryData> entries =
                Objects.requireNonNullElse(response.entries(), List.of());
        for (DescribeClientQuotasResponse.EntryData entry : entries) {
            Map<String, String> names = new HashMap<>();
            entry.entity()
                    .forEach(part -> names.put(
                            part.entityType(), Objects.requireNonNullElse(part.entityName(), QuotaEntity.DEFAULT)));
            SortedMap<String, Double> limits = new TreeMap<>();
            entry.values().forEach(quota -> limits.put(quota.key(), quota.value()));
            quotas.put(QuotaEntity.of(names), limits);
        }
        return quotas;
    }

    @Override
    public CompletableFuture<Void> alter(QuotaEntity entity, Map<QuotaType, Double> set, Set<QuotaType> removed) {
        List<OpData> ops = new ArrayList<>();
        set.forEach((type, limit) -> ops.add(new OpData(type.key(), limit, false)));
        removed.forEach(type -> ops.add(new OpData(type.key(), 0, true)));
        EntryData entry = new EntryData(entity.parts(EntityData::new), ops);
        return router.sendToAny(new AlterClientQuotasRequest(List.of(entry), false), AlterClientQuotasResponse.class)
                .thenAccept(response -> response.entries()
                        .forEach(result -> ResponseErrors.check(result.errorCode(), result.errorMessage())));
    }
}
