package io.moldau.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.MetricRegistryListener;
import com.codahale.metrics.jmx.JmxReporter;
import io.moldau.broker.metrics.AttributesGauge;
import io.moldau.broker.metrics.MetricName;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.protocol.metrics.AttributesBean;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes a broker's metrics as MBeans of this process, and updates them on a dedicated thread. The first broker
 * of a process has Kafka's names; the names of further brokers end with {@code broker=ID}.
 */
final class JmxMetrics implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JmxMetrics.class);

    /** The MBean that shows whether this process has a broker with Kafka's names already. */
    private static final String FIRST = "kafka.server:type=KafkaServer,name=BrokerState";

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final MetricTable metrics;
    private final MetricRegistry registry;
    private final String suffix;
    private final JmxReporter reporter;
    private final ScheduledExecutorService ticks;
    private final Runnable beforeReading = this::beforeReading;

    // The gauges of single replicas that are registered. Guarded by this object.
    private Set<MetricName> details = Set.of();
    private long detailsVersion = -1;
    private boolean closed;

    /**
     * Registers and removes the MBeans of gauges; {@link JmxReporter} handles all other metrics. Its gauges have a
     * second attribute with the same number, which no rule of Prometheus' JMX exporter matches: the exporter would try
     * every rule in vain, ten times for each partition.
     */
    private final MetricRegistryListener gauges = new MetricRegistryListener.Base() {
        @Override
        public void onGaugeAdded(String name, Gauge<?> gauge) {
            Object mbean =
                    gauge instanceof AttributesGauge added ? new AttributesBean(added::getValue) : new Reading(gauge);
            change(name, bean -> server.registerMBean(mbean, bean));
        }

        @Override
        public void onGaugeRemoved(String name) {
            change(name, bean -> {
                if (server.isRegistered(bean)) {
                    server.unregisterMBean(bean);
                }
            });
        }
    };

    /** The attributes of a gauge's MBean, which JMX finds by this name. */
    public interface ReadingMBean {
        @Nullable
        Object getValue();
    }

    private record Reading(Gauge<?> gauge) implements ReadingMBean {
        @Override
        public @Nullable Object getValue() {
            return gauge.getValue();
        }
    }

    private interface Change {
        void on(ObjectName bean) throws JMException;
    }

    private JmxMetrics(int brokerId, MetricTable metrics) {
        this.metrics = metrics;
        this.registry = metrics.registry();
        this.suffix = server.isRegistered(nameOf(FIRST)) ? ",broker=" + brokerId : "";
        this.reporter = JmxReporter.forRegistry(registry)
                .registerWith(server)
                .createsObjectNamesWith((type, domain, name) -> nameOf(name + suffix))
                .filter((name, metric) -> !(metric instanceof Gauge))
                .build();
        this.ticks = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "metrics-" + brokerId);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** The port on which this JVM serves JMX, or −1: {@code bin/moldau} sets it from {@code JMX_PORT}. */
    static int port() {
        return Integer.getInteger("com.sun.management.jmxremote.port", -1);
    }

    /** Exposes the metrics until {@link #close}. Of brokers that start together, only one may be the first. */
    static synchronized JmxMetrics start(int brokerId, MetricTable metrics) {
        JmxMetrics started = new JmxMetrics(brokerId, metrics);
        started.reporter.start();
        started.registry.addListener(started.gauges);
        WatchedMBeanServer.beforeReading(started.beforeReading);
        var unused = started.ticks.scheduleAtFixedRate(
                started::tick, MetricTable.TICK_SECONDS, MetricTable.TICK_SECONDS, TimeUnit.SECONDS);
        return started;
    }

    /** An exception would end the schedule. */
    private void tick() {
        try {
            metrics.tick();
            if (!WatchedMBeanServer.isUnread()) {
                updateDetails();
            }
        } catch (RuntimeException e) {
            LOG.error("cannot compute metrics", e);
        }
    }

    /** Only the first readers wait; from then on each tick keeps the MBeans up to date. */
    private void beforeReading() {
        updateDetails();
        WatchedMBeanServer.forget(beforeReading);
    }

    private synchronized void updateDetails() {
        long version = metrics.detailsVersion();
        if (version == detailsVersion || closed) {
            return;
        }
        detailsVersion = version;
        Set<MetricName> gone = new HashSet<>(details);
        Set<MetricName> current = new HashSet<>();
        for (Named each : metrics.details()) {
            if (current.add(each.name()) && !gone.remove(each.name())) {
                gauges.onGaugeAdded(each.name().bean(), (Gauge<?>) each.metric());
            }
        }
        gone.forEach(name -> gauges.onGaugeRemoved(name.bean()));
        details = current;
    }

    private void change(String name, Change change) {
        try {
            change.on(nameOf(name + suffix));
        } catch (JMException e) {
            LOG.warn("the MBean {} is missing or outdated: {}", name, e.toString());
        }
    }

    private static ObjectName nameOf(String name) {
        try {
            return new ObjectName(name);
        } catch (MalformedObjectNameException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        WatchedMBeanServer.forget(beforeReading);
        details.forEach(name -> gauges.onGaugeRemoved(name.bean()));
        ticks.shutdownNow();
        reporter.close();
        registry.removeListener(gauges);
        registry.getGauges().keySet().forEach(gauges::onGaugeRemoved);
    }
}
