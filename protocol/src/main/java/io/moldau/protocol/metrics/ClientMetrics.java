package io.moldau.protocol.metrics;

import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.runtime.Clock;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metrics of one client, under Kafka's MBean names. They are registered from {@link #show}
 * until {@link #close}. Any thread.
 */
public final class ClientMetrics implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClientMetrics.class);
    private static final AtomicInteger UNNAMED = new AtomicInteger();

    private final String kind;
    private final String clientId;
    private final Clock clock;
    private final ConcurrentMap<String, Attributes> beans = new ConcurrentHashMap<>();
    private final Set<String> registeredNames = ConcurrentHashMap.newKeySet();
    private volatile @Nullable MBeanServer server;

    /**
     * @param kind producer, consumer or admin-client
     * @param clientId as configured; if it is empty, the metrics have a number instead
     */
    public ClientMetrics(String kind, String clientId, Clock clock) {
        this.kind = kind;
        this.clientId = clientId.isEmpty() ? kind + "-" + UNNAMED.incrementAndGet() : clientId;
        this.clock = clock;
    }

    private String domain() {
        return "kafka." + kind.replace('-', '.');
    }

    /**
     * One MBean, to add attributes to; a new one on the first call.
     *
     * @param type without the kind of client: {@code metrics}, {@code topic-metrics}
     * @param tags alternating keys and values, which follow the client-id tag
     */
    public Attributes of(String type, String... tags) {
        return named(BeanName.of(BeanName.of(domain() + ":type=" + kind + "-" + type, "client-id", clientId), tags));
    }

    private Attributes named(String name) {
        Attributes attributes = beans.computeIfAbsent(name, any -> new Attributes(clock));
        show(name, attributes);
        return attributes;
    }

    /** Removes an MBean. */
    public void remove(String type, String... tags) {
        String name = BeanName.of(BeanName.of(domain() + ":type=" + kind + "-" + type, "client-id", clientId), tags);
        beans.remove(name);
        unregister(name);
    }

    /** The current values, by MBean name and attribute. */
    public Map<String, Map<String, Object>> values() {
        Map<String, Map<String, Object>> values = new TreeMap<>();
        beans.forEach((name, attributes) -> values.put(name, attributes.values()));
        return values;
    }

    /** The client has started: registers its metrics as MBeans, also those that are added later. */
    public void show(MBeanServer beanServer) {
        long startMs = clock.wallMs();
        named(BeanName.of(domain() + ":type=app-info", "id", clientId))
                .value("Version", () -> ClientSoftware.VERSION)
                .value("StartTimeMs", () -> startMs);
        named(BeanName.of(domain() + ":type=app-info", "client-id", clientId))
                .value("version", () -> ClientSoftware.VERSION)
                .value("start-time-ms", () -> startMs);
        server = beanServer;
        beans.forEach(this::show);
    }

    private void show(String name, Attributes attributes) {
        MBeanServer currentServer = server;
        if (currentServer != null && registeredNames.add(name)) {
            try {
                currentServer.registerMBean(new AttributesBean(attributes::values), new ObjectName(name));
            } catch (InstanceAlreadyExistsException e) {
                registeredNames.remove(name);
                LOG.warn("{} shows another client with the same client.id", name);
            } catch (JMException e) {
                LOG.warn("{} is not shown: {}", name, e.toString());
            }
        }
    }

    private void unregister(String name) {
        MBeanServer currentServer = server;
        if (currentServer != null && registeredNames.remove(name)) {
            try {
                currentServer.unregisterMBean(new ObjectName(name));
            } catch (JMException e) {
                LOG.warn("{} is still shown: {}", name, e.toString());
            }
        }
    }

    /** Removes the MBeans. */
    @Override
    public void close() {
        beans.keySet().forEach(this::unregister);
        server = null;
    }
}
