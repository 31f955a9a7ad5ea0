package io.moldau.server.cruise;

import com.sun.management.OperatingSystemMXBean;
import io.moldau.broker.Monitoring;
import io.moldau.config.CruiseControlConfig;
import io.moldau.config.HostPort;
import io.moldau.config.ProducerConfig;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a broker's samples at intervals, as a client on a thread of its own. A failure raises an alarm. Any thread. */
public final class CruiseControlReporter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CruiseControlReporter.class);
    private static final String ALARM = "cruise-control";
    private static final long CLOSE_TIMEOUT_MS = 2_000;

    private final int brokerId;
    private final Monitoring monitoring;
    private final Thread thread;

    private CruiseControlReporter(int brokerId, Monitoring monitoring, Map<String, String> properties, HostPort own) {
        this.brokerId = brokerId;
        this.monitoring = monitoring;
        this.thread = new Thread(() -> run(properties, own), "cruise-control-" + brokerId);
    }

    /**
     * Begins to report, and returns at once.
     *
     * @param properties of the broker's file
     * @param own the address of the broker's first listener
     */
    public static CruiseControlReporter start(
            int brokerId, Monitoring monitoring, Map<String, String> properties, HostPort own) {
        CruiseControlReporter reporter = new CruiseControlReporter(brokerId, monitoring, properties, own);
        reporter.thread.setDaemon(true);
        reporter.thread.start();
        return reporter;
    }

    private void run(Map<String, String> properties, HostPort own) {
        try {
            report(CruiseControlConfig.of(properties, own));
        } catch (InterruptedException e) {
            LOG.info("no longer reporting to Cruise Control");
        } catch (RuntimeException e) {
            LOG.debug("cannot report to Cruise Control", e);
            raise(e, "Correct the keys cruise.control.metrics.* in the broker's properties, and restart it.");
        }
    }

    private void report(CruiseControlConfig config) throws InterruptedException {
        ProducerConfig client = ProducerConfig.of(config.producer());
        LOG.info("reporting to Cruise Control's topic {}", config);
        if (config.creation() != null) {
            new MetricsTopic(config.topic(), config.creation()).prepare(client.client());
        }
        Producer<String, byte[]> producer = Producers.open(client, Serializers.string(), Serializers.bytes());
        try {
            long lastNs = System.nanoTime();
            while (true) {
                Thread.sleep(
                        Math.max(0, config.intervalMs() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastNs)));
                lastNs = System.nanoTime();
                write(config, producer);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void write(CruiseControlConfig config, Producer<String, byte[]> producer) throws InterruptedException {
        long nowMs = System.currentTimeMillis();
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        for (CruiseMetric sample :
                Sampling.of(monitoring.metrics().registered(), sizes(), cpu(), config.intervalMs())) {
            producer.send(
                    new ProducerRecord<>(
                            config.topic(),
                            null,
                            nowMs,
                            sample.key(brokerId),
                            sample.bytes(brokerId, nowMs),
                            List.of()),
                    (stored, refusal) -> failure.compareAndSet(null, refusal));
        }
        producer.flush();
        Exception first = failure.get();
        if (first == null) {
            monitoring.alarms().clear(ALARM);
        } else {
            raise(
                    first,
                    "Check that the topic " + config.topic() + " exists, and that a client with the settings"
                            + " cruise.control.metrics.reporter.* may write to it.");
        }
    }

    private Map<TopicPartition, Long> sizes() {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        monitoring.snapshots().await().replicas().forEach((id, replica) -> {
            if (replica.isOnline()) {
                sizes.put(id, replica.sizeInBytes());
            }
        });
        return sizes;
    }

    private static double cpu() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getProcessCpuLoad()
                : -1;
    }

    private void raise(Exception cause, String remedy) {
        monitoring
                .alarms()
                .raise(
                        ALARM,
                        Alarm.Level.WARNING,
                        "Cruise Control gets no metrics of this broker: " + cause.getMessage(),
                        remedy);
    }

    /** Drops what is not sent yet. Waits for the thread, at most two seconds. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        monitoring.alarms().clear(ALARM);
    }
}
