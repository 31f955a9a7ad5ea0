package io.moldau.broker.quota;

import io.moldau.broker.plugin.Plugin;
import io.moldau.config.NetworkConfig;
import io.moldau.config.QuotaConfig;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.protocol.runtime.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client quotas that are set, and how much of them is in use on this broker. Any thread may read; {@link #onConfig}
 * is for the store's loop alone.
 */
public final class ClientQuotas implements ConfigFeed.Listener {

    /** The nanoseconds per second that one percent of a thread has. */
    public static final double NANOS_PER_PERCENT = 1e7;

    /** Far above any real use. Clients set the largest double to lift a default, and its multiples are infinite. */
    private static final double MAX_LIMIT = 1e18;

    /** For a callback's limits: with 0, a debt would never be paid. */
    private static final double MIN_LIMIT = 0.01;

    private static final Logger LOG = LoggerFactory.getLogger(ClientQuotas.class);

    private final Clock clock;
    private final NetworkConfig network;
    private final QuotaConfig config;
    private final Map<QuotaType, TokenBuckets> buckets = new EnumMap<>(QuotaType.class);
    private final LongAdder exemptNs = new LongAdder();

    /** Replaced with each change; has only the types of which a quota is set. */
    private volatile HashPMap<QuotaType, HashPMap<QuotaEntity, Double>> limits = HashTreePMap.empty();

    private volatile @Nullable Plugin<QuotaCallbackPort> callback;

    /** The quotas of one client, each null if none applies. Valid as long as {@code source} is the current one. */
    record Applied(
            Object source,
            String user,
            String clientId,
            @Nullable Quota produce,
            @Nullable Quota fetch,
            @Nullable Quota request,
            @Nullable Quota mutation) {}

    /** Starts with no quota set. */
    public ClientQuotas(Clock clock, NetworkConfig network) {
        this.clock = clock;
        this.network = network;
        this.config = network.quotas();
        for (QuotaType type : QuotaType.values()) {
            buckets.put(type, new TokenBuckets(clock));
        }
    }

    /** Lets a plug-in decide on the quotas of the connections that open from now on. */
    public void decideBy(Plugin<QuotaCallbackPort> plugin) {
        callback = plugin;
    }

    @Nullable
    Plugin<QuotaCallbackPort> callback() {
        return callback;
    }

    @Override
    public void onConfig(ConfigEntity stored, Optional<Map<String, String>> settings) {
        StoredQuotas.quotaEntity(stored)
                .ifPresent(named -> StoredQuotas.normalized(named)
                        .ifPresentOrElse(
                                entity -> entity.quotaTypes()
                                        .forEach(type -> set(
                                                stored,
                                                entity,
                                                type,
                                                limitIn(settings.orElse(Map.of()), stored, type))),
                                () -> LOG.warn(
                                        "{}: stored quota ignored: host names are not resolved; set it for the IP address",
                                        stored.path())));
    }

    static @Nullable Double limitIn(Map<String, String> settings, ConfigEntity stored, QuotaType type) {
        String text = settings.get(type.key());
        try {
            return text == null ? null : type.parse(text);
        } catch (IllegalArgumentException e) {
            LOG.warn("{}: stored quota ignored: {}", stored.path(), e.getMessage());
            return null;
        }
    }

    private void set(ConfigEntity stored, QuotaEntity entity, QuotaType type, @Nullable Double limit) {
        HashPMap<QuotaType, HashPMap<QuotaEntity, Double>> all = limits;
        HashPMap<QuotaEntity, Double> before = all.getOrDefault(type, HashTreePMap.empty());
        if (!Objects.equals(limit, before.get(entity))) {
            LOG.info("{}: {} is {}", stored.path(), type.key(), limit == null ? "removed" : type.format(limit));
            HashPMap<QuotaEntity, Double> after = limit == null ? before.minus(entity) : before.plus(entity, limit);
            limits = after.isEmpty() ? all.minus(type) : all.plus(type, after);
        }
    }

    boolean isEmpty() {
        return limits.isEmpty();
    }

    /** Whether any entity has a quota of this type, or a callback may give it one. */
    boolean has(QuotaType type) {
        return limits.containsKey(type) || (callback != null && type != QuotaType.CONNECTION);
    }

    /** The quotas of a client; {@code last} itself if it belongs to that client and no quota has changed since. */
    @SuppressWarnings("ReferenceEquality") // each change makes a new map
    Applied appliedTo(String user, String clientId, @Nullable Applied last) {
        Object source = limits;
        if (last != null
                && last.source() == source
                && last.user().equals(user)
                && last.clientId().equals(clientId)) {
            return last;
        }
        QuotaEntity client = QuotaEntity.client(user, clientId);
        return new Applied(
                source,
                user,
                clientId,
                find(QuotaType.PRODUCE, client),
                find(QuotaType.FETCH, client),
                find(QuotaType.REQUEST, client),
                find(QuotaType.CONTROLLER_MUTATION, client));
    }

    /** The quotas in a callback's answer. */
    Applied appliedBy(Map<QuotaType, QuotaCallbackPort.Tagged> answer) {
        Function<QuotaType, @Nullable Quota> quota = type -> {
            QuotaCallbackPort.Tagged tagged = answer.get(type);
            if (tagged == null || Double.isNaN(tagged.limit())) {
                return null;
            }
            QuotaEntity sharing = QuotaTags.entityOf(tagged.tags());
            QuotaEntity owner =
                    QuotaEntity.client(QuotaEntity.DEFAULT, QuotaEntity.DEFAULT).sharing(sharing);
            double limit = Math.max(MIN_LIMIT, Math.min(tagged.limit(), MAX_LIMIT));
            return new Quota(inTokens(type, limit), owner, sharing, buckets(type));
        };
        return new Applied(
                this,
                "",
                "",
                quota.apply(QuotaType.PRODUCE),
                quota.apply(QuotaType.FETCH),
                quota.apply(QuotaType.REQUEST),
                quota.apply(QuotaType.CONTROLLER_MUTATION));
    }

    /** The quota of one type that applies to a client or an address, or null. */
    @Nullable
    Quota find(QuotaType type, QuotaEntity client) {
        Map<QuotaEntity, Double> ofType = limits.get(type);
        if (ofType != null) {
            for (QuotaEntity owner : client.precedence()) {
                Double limit = ofType.get(owner);
                if (limit != null) {
                    return new Quota(
                            inTokens(type, Math.min(limit, MAX_LIMIT)), owner, client.sharing(owner), buckets(type));
                }
            }
        }
        return null;
    }

    private TokenBucket.Limit inTokens(QuotaType type, double limit) {
        return switch (type) {
            case PRODUCE, FETCH, CONNECTION -> TokenBucket.Limit.of(limit, config.burstSeconds());
            case CONTROLLER_MUTATION -> TokenBucket.Limit.of(limit, config.mutationBurstSeconds());
            case REQUEST -> {
                // A pause of the garbage collector counts as request time, and must not throttle a client for long.
                double capacity = limit * NANOS_PER_PERCENT * config.burstSeconds();
                yield new TokenBucket.Limit(limit * NANOS_PER_PERCENT, capacity, capacity);
            }
        };
    }

    /** The use of the quotas of one type. */
    public TokenBuckets buckets(QuotaType type) {
        return Objects.requireNonNull(buckets.get(type));
    }

    /** The total time of quota-exempt broker requests, in nanoseconds. */
    public long exemptNs() {
        return exemptNs.sum();
    }

    void addExemptNs(long nanos) {
        exemptNs.add(nanos);
    }

    NetworkConfig network() {
        return network;
    }

    Clock clock() {
        return clock;
    }

    /** The length of one time window, {@code quota.window.size.seconds}. */
    int windowMs() {
        return (int) Math.min(Integer.MAX_VALUE, config.windowSeconds() * 1_000L);
    }
}
