package io.moldau.cli.quota;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.Failure;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Changes quotas by the keys and limits that a command line names. */
public final class QuotaChange {

    private QuotaChange() {}

    /**
     * Sets and removes quotas of one entity, all or none.
     *
     * @throws Failure if a key or a limit is invalid, or a quota to remove is not set
     */
    public static void apply(Admin admin, QuotaEntity entity, Map<String, String> set, Set<String> removed) {
        Map<QuotaType, Double> limits = new EnumMap<>(QuotaType.class);
        set.forEach((key, text) -> {
            QuotaType type = checked(() -> entity.quotaType(key));
            limits.put(type, checked(() -> type.parse(text)));
        });
        Set<QuotaType> types =
                checked(() -> removed.stream().map(entity::quotaType).collect(Collectors.toSet()));
        Set<String> missing = new TreeSet<>(removed);
        if (!missing.isEmpty()) {
            missing.removeAll(keysOf(admin, entity));
        }
        if (!missing.isEmpty()) {
            throw new Failure("Invalid config(s): " + String.join(",", missing) + ". They are not set for "
                    + EntityOptions.title(entity));
        }
        Futures.await(admin.quotas().alter(entity, limits, types));
    }

    static Set<String> keysOf(Admin admin, QuotaEntity entity) {
        return Set.copyOf(Futures.await(admin.quotas().describe())
                .getOrDefault(entity, new TreeMap<>())
                .keySet());
    }

    static <T> T checked(Supplier<T> parse) {
        try {
            return parse.get();
        } catch (IllegalArgumentException e) {
            throw new Failure(String.valueOf(e.getMessage()));
        }
    }
}
