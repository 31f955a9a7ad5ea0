package io.moldau.admin;

import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The client quotas of a cluster. Futures fail as described in {@link Admin}. */
public interface QuotaAdmin {

    /** The limits of every entity that has some, by {@link QuotaType#key}. */
    CompletableFuture<SortedMap<QuotaEntity, SortedMap<String, Double>>> describe();

    /** Sets and removes quotas of one entity, all or none. Removing a quota that is not set succeeds. */
    CompletableFuture<Void> alter(QuotaEntity entity, Map<QuotaType, Double> set, Set<QuotaType> removed);
}
