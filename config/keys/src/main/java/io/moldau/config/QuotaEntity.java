package io.moldau.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The owner of client quotas: a user, a client id, a client id of one user, or an IP address. Each part is a name,
 * {@link #DEFAULT}, or null if the entity has no such part.
 *
 * <p>Comparable, so that a hash table stays fast when a client chooses ids with equal hashes.
 */
public record QuotaEntity(
        @Nullable String user,
        @Nullable String clientId,
        @Nullable String ip) implements Comparable<QuotaEntity> {

    /** Stands for each name that has no quota of its own. */
    public static final String DEFAULT = "";

    /** The entity type of users in requests. */
    public static final String USER = "user";

    /** The entity type of client ids in requests. */
    public static final String CLIENT_ID = "client-id";

    /** The entity type of IP addresses in requests. */
    public static final String IP = "ip";

    /** All entity types. */
    public static final List<String> TYPES = List.of(USER, CLIENT_ID, IP);

    private static final Comparator<@Nullable String> NAMES = Comparator.nullsFirst(Comparator.<String>naturalOrder());

    /** @throws IllegalArgumentException if no entity has these parts */
    public QuotaEntity {
        if ((ip == null) == (user == null && clientId == null)) {
            throw new IllegalArgumentException("a quota belongs to a user, a client id, both, or an IP address alone");
        }
    }

    /** A user, a client id, or both. */
    public static QuotaEntity client(@Nullable String user, @Nullable String clientId) {
        return new QuotaEntity(user, clientId, null);
    }

    /** An IP address. */
    public static QuotaEntity address(String ip) {
        return new QuotaEntity(null, null, ip);
    }

    /** The entity with these {@link #names}. */
    public static QuotaEntity of(Map<String, String> names) {
        return new QuotaEntity(names.get(USER), names.get(CLIENT_ID), names.get(IP));
    }

    /** The parts by their entity types, in the order of {@link #TYPES}. */
    public Map<String, String> names() {
        Map<String, String> names = new LinkedHashMap<>();
        if (user != null) {
            names.put(USER, user);
        }
        if (clientId != null) {
            names.put(CLIENT_ID, clientId);
        }
        if (ip != null) {
            names.put(IP, ip);
        }
        return names;
    }

    /**
     * Converts the parts for a request or response: {@code part} receives the entity type and the name, null for the
     * default.
     */
    public <T> List<T> parts(BiFunction<String, @Nullable String, T> part) {
        List<T> parts = new ArrayList<>();
        names().forEach((type, name) -> parts.add(part.apply(type, name.equals(DEFAULT) ? null : name)));
        return parts;
    }

    /** The types of quotas that this entity can have. */
    public Set<QuotaType> quotaTypes() {
        EnumSet<QuotaType> ofAddresses = EnumSet.of(QuotaType.CONNECTION);
        return ip == null ? EnumSet.complementOf(ofAddresses) : ofAddresses;
    }

    /**
     * The type of quota with this key.
     *
     * @throws IllegalArgumentException if this entity can have no such quota
     */
    public QuotaType quotaType(String key) {
        return QuotaType.find(key)
                .filter(quotaTypes()::contains)
                .orElseThrow(() -> new IllegalArgumentException(key + " is no quota of "
                        + (ip == null ? "users and client ids" : "IP addresses") + "; they have "
                        + quotaTypes().stream().map(QuotaType::key).collect(Collectors.joining(", "))));
    }

    /**
     * The entities whose quotas may apply to this address, or to the client with this user and this id. For each quota
     * type, the first entity with such a quota wins (KIP-55).
     */
    public List<QuotaEntity> precedence() {
        return ip != null
                ? List.of(this, address(DEFAULT))
                : List.of(
                        this,
                        client(user, DEFAULT),
                        client(user, null),
                        client(DEFAULT, clientId),
                        client(DEFAULT, DEFAULT),
                        client(DEFAULT, null),
                        client(null, clientId),
                        client(null, DEFAULT));
    }

    /**
     * The clients that share a quota of {@code owner} with this one: this entity, reduced to the parts that the owner
     * has. A default quota therefore applies to each name separately.
     */
    public QuotaEntity sharing(QuotaEntity owner) {
        return new QuotaEntity(owner.user == null ? null : user, owner.clientId == null ? null : clientId, ip);
    }

    @Override
    public int compareTo(QuotaEntity other) {
        int order = NAMES.compare(ip, other.ip);
        order = order != 0 ? order : NAMES.compare(user, other.user);
        return order != 0 ? order : NAMES.compare(clientId, other.clientId);
    }
}
