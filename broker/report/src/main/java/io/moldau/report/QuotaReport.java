package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.config.QuotaEntity;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The quotas of a cluster. */
public final class QuotaReport {

    private QuotaReport() {}

    /**
     * Asks for one row for each quota.
     *
     * @param precedence the entities of one client, the strongest first, for only the quotas in force for it; empty for all
     */
    public static Listing list(Admin admin, List<QuotaEntity> precedence) {
        SortedMap<QuotaEntity, SortedMap<String, Double>> quotas =
                Futures.await(admin.quotas().describe());
        Listing listing = new Listing("user", "client_id", "ip", "quota", "limit");
        Set<String> decided = new HashSet<>();
        for (QuotaEntity entity : precedence.isEmpty() ? quotas.keySet() : precedence) {
            quotas.getOrDefault(entity, new TreeMap<>()).forEach((key, limit) -> {
                if (precedence.isEmpty() || decided.add(key)) {
                    listing.row(shown(entity.user()), shown(entity.clientId()), shown(entity.ip()), key, number(limit));
                }
            });
        }
        return listing;
    }

    private static @Nullable String shown(@Nullable String name) {
        return QuotaEntity.DEFAULT.equals(name) ? "<default>" : name;
    }

    /** A whole limit prints without fraction and exponent. */
    private static Number number(double limit) {
        long whole = (long) limit;
        if ((double) whole == limit) {
            return whole;
        }
        return limit;
    }
}
