package io.moldau.admin;

import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/** The client quotas of a cluster. Results fail as those of {@link Admin} do. */
public interface QuotaAdmin {

    /** The limits of every entity that has some, by {@link QuotaType#key}. */
    CompletableFuture<SortedMap<QuotaEntity, SortedMap<String, Double>>> describe();

    /** Sets and removes quotas of one entity, all or none. Removing one that is not set is no error. */
    CompletableFuture<Void> alter(QuotaEntity entity, Map<QuotaType, Double> set, Set<QuotaType> removed);
}
