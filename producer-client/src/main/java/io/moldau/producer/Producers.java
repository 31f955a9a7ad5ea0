package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import java.lang.management.ManagementFactory;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds producers. */
public final class Producers {

    private static final Logger LOG = LoggerFactory.getLogger(Producers.class);

    private Producers() {}

    /**
     * A producer with a runtime and MBeans of its own, which end when the producer is closed. Connects when it is first
     * used.
     *
     * @throws io.moldau.config.ConfigException if {@code partitioner.class}, the stores or the credentials cannot be used
     */
    public static <K, V> Producer<K, V> open(
            ProducerConfig config, Serializer<? super K> keySerializer, Serializer<? super V> valueSerializer) {
        return start(config, keySerializer, valueSerializer, PartitionerClass.of(config));
    }

    /**
     * {@link #open(ProducerConfig, Serializer, Serializer) Opens} a producer with a partitioner, which no other thread may
     * use unless it is thread-safe.
     *
     * @throws io.moldau.config.ConfigException also if {@code partitioner.class} is set
     */
    public static <K, V> Producer<K, V> open(
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            Partitioner partitioner) {
        return start(config, keySerializer, valueSerializer, PartitionerClass.given(partitioner, config));
    }

    private static <K, V> Producer<K, V> start(
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            @Nullable Partitioner partitioner) {
        ClientRuntime runtime = ClientRuntime.start(
                "producer", config.client(), (where, cause) -> LOG.error("defect on {}", where, cause));
        ClientMetrics metrics = new ClientMetrics("producer", config.client().clientId(), runtime.clock());
        metrics.show(ManagementFactory.getPlatformMBeanServer());
        return on(runtime, metrics, config, keySerializer, valueSerializer, partitioner);
    }

    /** A producer on a given runtime, which is closed with it. It has no MBeans. */
    public static <K, V> Producer<K, V> on(
            ClientRuntime runtime,
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer) {
        ClientMetrics metrics = new ClientMetrics("producer", config.client().clientId(), runtime.clock());
        return on(runtime, metrics, config, keySerializer, valueSerializer, PartitionerClass.of(config));
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated pass a {@link ClientRuntime}
     */
    @Deprecated(since = "0.3.0")
    public static <K, V> Producer<K, V> on(
            Loop loop,
            Clock clock,
            Transport transport,
            RandomGenerator random,
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            Runnable onClosed) {
        ClientSecurity security = SystemSecurity.INSTANCE.ofClient(config.client(), "producer");
        return on(
                new ClientRuntime(loop, clock, transport, random, security, onClosed),
                config,
                keySerializer,
                valueSerializer);
    }

    private static <K, V> Producer<K, V> on(
            ClientRuntime runtime,
            ClientMetrics metrics,
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            @Nullable Partitioner partitioner) {
        config.warnings().forEach(warning -> LOG.warn("producer configuration: {}", warning));
        ClusterClient client = runtime.newClient(config.client(), true, metrics);
        Backoff backoff = runtime.newRetryBackoff(config.client());
        MemoryBudget budget = new MemoryBudget(config.bufferBytes());
        ClientTransactionCoordinator coordinator = config.transactionalId() == null
                ? null
                : new ClientTransactionCoordinator(config.transactionalId(), config, client, backoff);
        Sender sender = new Sender(
                config,
                partitioner,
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
