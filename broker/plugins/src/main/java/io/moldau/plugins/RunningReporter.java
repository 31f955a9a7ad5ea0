package io.moldau.plugins;

import static io.moldau.config.ReporterConfig.KEY;

import io.moldau.broker.metrics.ReportedName;
import io.moldau.broker.metrics.ReporterPort;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.ConfigException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.telemetry.ClientTelemetry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One reporter, and the thread that tells it of metrics. Its methods return at once. Any thread. */
final class RunningReporter implements ReporterPort {

    private static final Logger LOG = LoggerFactory.getLogger(RunningReporter.class);

    private record Given(Supplier<Object> value, KafkaMetric metric) {}

    private final PluginHost host;
    private final String className;
    private final String clusterId;
    private final ExecutorService thread;
    private final Plugin<ReporterPort> plugin;
    private final AtomicReference<@Nullable Map<ReportedName, Supplier<Object>>> untold = new AtomicReference<>();
    private volatile @Nullable String problem;
    private volatile @Nullable MetricsReporter reporter;
    private volatile boolean isEnded;

    // On the thread.
    private final Map<ReportedName, Given> given = new LinkedHashMap<>();
    private final MetricConfig metricConfig = new MetricConfig();
    private boolean isInitialized;
    private boolean hasThrown;

    RunningReporter(PluginHost host, String className, String clusterId) {
        this.host = host;
        this.className = className;
        this.clusterId = clusterId;
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> PluginHost.thread("plugin-metrics-reporter", task),
                new ThreadPoolExecutor.DiscardPolicy());
        this.plugin = host.offer(KEY, className, this);
    }

    void start(Map<String, @Nullable Object> settings, MetricsContext context) {
        step(() -> {
            MetricsReporter created = host.create(KEY, className, MetricsReporter.class);
            reporter = created;
            caveatOf(created.getClass()).ifPresent(LOG::warn);
            host.run(KEY, className, "configure", () -> created.configure(settings));
            host.run(KEY, className, "contextChange", () -> created.contextChange(context));
            host.reconfigurable(created, null);
        });
    }

    /** What a reporter of this class gets from Kafka, and not here. */
    static Optional<String> caveatOf(Class<? extends MetricsReporter> type) {
        return ClientTelemetry.class.isAssignableFrom(type)
                ? Optional.of(
                        KEY + "=" + type.getName() + " implements ClientTelemetry, and gets no metrics of clients;"
                                + " with moldau.telemetry.enable=true they are in /metrics and in SQL")
                : Optional.empty();
    }

    @Override
    public void follow(Map<ReportedName, Supplier<Object>> metrics) {
        if (untold.getAndSet(metrics) == null) {
            step(() -> tell(Objects.requireNonNull(reporter), Objects.requireNonNull(untold.getAndSet(null))));
        }
    }

    @Override
    public @Nullable String problem() {
        return problem;
    }

    /** Closes the reporter, which the settings no longer name, after the call that it is in. */
    void remove() {
        isEnded = true;
        host.withdraw(plugin);
        thread.execute(this::release);
        thread.shutdown();
    }

    /** Ends the thread, and leaves closing to the host. */
    void stop() {
        isEnded = true;
        thread.shutdown();
    }

    private void step(Runnable step) {
        thread.execute(() -> {
            try {
                if (!isEnded) {
                    step.run();
                }
            } catch (ConfigException e) {
                LOG.warn("running without a reporter: {}", e.getMessage());
                isEnded = true;
                release();
                problem = e.getMessage();
            }
        });
    }

    private void release() {
        MetricsReporter created = reporter;
        reporter = null;
        if (created != null) {
            host.release(created);
        }
    }

    private void tell(MetricsReporter to, Map<ReportedName, Supplier<Object>> metrics) {
        if (!isInitialized) {
            isInitialized = true;
            var first = new ArrayList<KafkaMetric>();
            metrics.forEach((name, value) -> first.add(give(name, value)));
            host.run(KEY, className, "init", () -> to.init(first));
            if (to instanceof ClusterResourceListener listener) {
                host.run(KEY, className, "onUpdate", () -> listener.onUpdate(new ClusterResource(clusterId)));
            }
            return;
        }
        new LinkedHashMap<>(given).forEach((name, old) -> {
            if (!old.value().equals(metrics.get(name))) {
                given.remove(name);
                call(() -> to.metricRemoval(old.metric()));
            }
        });
        metrics.forEach((name, value) -> {
            if (!given.containsKey(name)) {
                KafkaMetric added = give(name, value);
                call(() -> to.metricChange(added));
            }
        });
    }

    private KafkaMetric give(ReportedName name, Supplier<Object> value) {
        // Reporters tell numbers that are measured from other values by the type of the provider.
        MetricValueProvider<?> provider = value.get() instanceof Double
                ? (Measurable) (config, nowMs) -> ((Number) value.get()).doubleValue()
                : (Gauge<Object>) (config, nowMs) -> value.get();
        KafkaMetric metric = new KafkaMetric(
                new Object(),
                new MetricName(name.name(), name.group(), "", name.tags()),
                provider,
                metricConfig,
                Time.SYSTEM);
        given.put(name, new Given(value, metric));
        return metric;
    }

    /** A reporter that throws for one metric still gets the others. */
    private void call(Runnable call) {
        try {
            if (!isEnded) {
                plugin.measure(() -> {
                    call.run();
                    return true;
                });
            }
        } catch (Throwable e) {
            if (!hasThrown) {
                hasThrown = true;
                LOG.warn("{} has failed for a metric; further failures are only counted", plugin, e);
            }
        }
    }
}
