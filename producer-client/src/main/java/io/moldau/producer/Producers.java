package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds producers. */
public final class Producers {

    private static final Logger LOG = LoggerFactory.getLogger(Producers.class);

    private Producers() {}

    /**
     * A producer with a runtime and MBeans of its own, which end when the producer is closed. Connects when it is first
     * used.
     */
    public static <K, V> Producer<K, V> open(
            ProducerConfig config, Serializer<? super K> keySerializer, Serializer<? super V> valueSerializer) {
        ClientRuntime runtime = ClientRuntime.start(
                "producer", config.client(), (where, cause) -> LOG.error("defect on {}", where, cause));
        ClientMetrics metrics = new ClientMetrics("producer", config.client().clientId(), runtime.clock());
        metrics.show(ManagementFactory.getPlatformMBeanServer());
        return on(runtime, metrics, config, keySerializer, valueSerializer);
    }

    /** A producer on a given runtime, which is closed with it. It has no MBeans. */
    public static <K, V> Producer<K, V> on(
            ClientRuntime runtime,
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer) {
        ClientMetrics metrics = new ClientMetrics("producer", config.client().clientId(), runtime.clock());
        return on(runtime, metrics, config, keySerializer, valueSerializer);
    }

    private static <K, V> Producer<K, V> on(
            ClientRuntime runtime,
            ClientMetrics metrics,
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer) {
        config.warnings().forEach(warning -> LOG.warn("producer configuration: {}", warning));
        ClusterClient client = runtime.newClient(config.client(), true, metrics);
        Backoff backoff = runtime.newRetryBackoff(config.client());
        MemoryBudget budget = new MemoryBudget(config.bufferBytes());
        ClientTransactionCoordinator coordinator = config.transactionalId() == null
                ? null
                : new ClientTransactionCoordinator(config.transactionalId(), config, client, backoff);
        Sender sender = new Sender(
                config,
                new ClientCluster(client, config, () -> coordinator != null && coordinator.hasEpochPerTransaction()),
                coordinator,
                budget,
                new ProducerMetrics(metrics, budget, runtime.clock()),
                runtime.clock(),
                runtime.loop(),
                runtime.random(),
                backoff::delayMs);
        metrics.of("metrics").recent("produce-throttle-time", client.calls().throttleTimesMs(), 1);
        return new Producer<>(
                config, keySerializer, valueSerializer, runtime.clock(), runtime.loop(), budget, sender, () -> {
                    metrics.close();
                    runtime.close();
                });
    }
}
