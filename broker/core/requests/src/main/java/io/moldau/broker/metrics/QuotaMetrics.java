package io.moldau.broker.metrics;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.ConnectionRates;
import io.moldau.broker.quota.ThrottleTimes;
import io.moldau.broker.quota.TokenBucket;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.protocol.metrics.Attributes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The metrics of client quotas and of the rates of connections: an MBean for each token bucket. On the metrics thread.
 */
public final class QuotaMetrics {

    private static final double PERCENT_PER_NANO = 1 / ClientQuotas.NANOS_PER_PERCENT;

    private final ClientQuotas quotas;
    private final ConnectionRates rates;
    private final MetricTable table;
    private final Set<String> listeners = new HashSet<>();

    /** The MBean name of each registered bucket. */
    private final Map<TokenBucket, MetricName> beans = new HashMap<>();

    public QuotaMetrics(ClientQuotas quotas, ConnectionRates rates, MetricTable table) {
        this.quotas = quotas;
        this.rates = rates;
        this.table = table;
        for (QuotaType type : List.of(QuotaType.PRODUCE, QuotaType.FETCH, QuotaType.CONTROLLER_MUTATION)) {
            group(type).attributes(muted(type));
        }
        group(QuotaType.REQUEST)
                .attributes(
                        muted(QuotaType.REQUEST).perSecond("exempt-request-time", quotas::exemptNs, PERCENT_PER_NANO));
        MetricGroup connections = group(QuotaType.CONNECTION);
        connections.attributes(rate("broker-connection-accept-rate", rates.ofBroker(), 1));
        addListeners();
    }

    private void addListeners() {
        MetricGroup connections = group(QuotaType.CONNECTION);
        rates.ofListeners().forEach((listener, listenerRates) -> {
            if (!listeners.add(listener)) {
                return;
            }
            ThrottleTimes pauses = listenerRates.accepted().throttles();
            connections.attributes(
                    attributes(QuotaType.CONNECTION, listenerRates.accepted())
                            .quotient("connection-accept-throttle-time", pauses::sumMs, pauses::count)
                            .quotient(
                                    "ip-connection-accept-throttle-time",
                                    listenerRates.refused()::sumMs,
                                    listenerRates.refused()::count),
                    "listener",
                    listener);
            table.group("kafka.network", "Acceptor")
                    .meter(
                            "AcceptorBlockedPercent",
                            () -> TimeUnit.MILLISECONDS.toNanos(pauses.sumMs()),
                            "listener",
                            listener);
        });
    }

    /** Adds the MBeans of new listeners and buckets, and removes those of buckets that are gone. */
    public void update() {
        addListeners();
        Set<TokenBucket> gone = new HashSet<>(beans.keySet());
        Set<MetricName> names = new HashSet<>(beans.values());
        for (QuotaType type : QuotaType.values()) {
            quotas.buckets(type).active().forEach((entity, bucket) -> {
                if (!gone.remove(bucket)) {
                    MetricName name = name(type, entity);
                    // The name is taken while a dropped bucket has it, or if a client has the id "<default>".
                    if (names.add(name)) {
                        beans.put(bucket, name);
                        table.add(name, new AttributesGauge(attributes(type, bucket)));
                    }
                }
            });
        }
        gone.forEach(bucket -> table.remove(Objects.requireNonNull(beans.remove(bucket))));
    }

    /** Kafka encodes the user as in ZooKeeper, and leaves the client id as it is. */
    private MetricName name(QuotaType type, QuotaEntity entity) {
        List<List<String>> tags = entity.parts((tag, name) ->
                List.of(tag, name == null || tag.equals(QuotaEntity.USER) ? StoredNames.encode(name) : name));
        return group(type).name("", tags.stream().flatMap(List::stream).toArray(String[]::new));
    }

    private MetricGroup group(QuotaType type) {
        return table.server(
                switch (type) {
                    case PRODUCE -> "Produce";
                    case FETCH -> "Fetch";
                    case REQUEST -> "Request";
                    case CONTROLLER_MUTATION -> "ControllerMutation";
                    case CONNECTION -> "socket-server-metrics";
                });
    }

    private Attributes muted(QuotaType type) {
        return new Attributes(table.clock())
                .value("queue-size", () -> (double) quotas.buckets(type).mutedConnections());
    }

    private Attributes attributes(QuotaType type, TokenBucket bucket) {
        Attributes rate = switch (type) {
            case PRODUCE, FETCH -> rate("byte-rate", bucket, 1);
            case REQUEST -> rate("request-time", bucket, PERCENT_PER_NANO);
            case CONTROLLER_MUTATION -> rate("mutation-rate", bucket, 1).value("tokens", bucket::tokens);
            case CONNECTION -> rate("connection-accept-rate", bucket, 1);
        };
        return type == QuotaType.CONNECTION
                ? rate
                : rate.quotient("throttle-time", bucket.throttles()::sumMs, bucket.throttles()::count);
    }

    private Attributes rate(String name, TokenBucket bucket, double scale) {
        return new Attributes(table.clock()).perSecond(name, bucket::taken, scale);
    }
}
