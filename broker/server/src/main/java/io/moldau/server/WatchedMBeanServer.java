package io.moldau.server;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;

/**
 * Builds an MBean server that tells when it is first read. The MBeans of replicas take more memory than the replicas
 * do, so a broker registers them only then. The launcher names this class in {@code javax.management.builder.initial};
 * without that, a broker registers them at once. Safe from any thread.
 */
public final class WatchedMBeanServer extends MBeanServerBuilder {
    /** What the JVM and libraries call for their own MBeans. */
    private static final Set<String> NO_READING = Set.of(
            "registerMBean",
            "unregisterMBean",
            "isRegistered",
            "getClassLoaderRepository",
            "getDefaultDomain",
            "hashCode",
            "equals",
            "toString");

    private static final List<Runnable> BEFORE_READING = new CopyOnWriteArrayList<>();

    private static volatile boolean unread;

    /** Whether the JVM's MBean server is of this kind, and has not been read yet. */
    static boolean isUnread() {
        return unread;
    }

    /** Runs a task before each reading, on the reader's thread, until it is {@link #forget forgotten}. */
    static void beforeReading(Runnable task) {
        BEFORE_READING.add(task);
    }

    static void forget(Runnable task) {
        BEFORE_READING.remove(task);
    }

    @Override
    public MBeanServer newMBeanServer(String defaultDomain, MBeanServer outer, MBeanServerDelegate delegate) {
        MBeanServer server = super.newMBeanServer(defaultDomain, outer, delegate);
        unread = true;
        return (MBeanServer) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MBeanServer.class}, (proxy, method, arguments) -> {
                    if (!NO_READING.contains(method.getName())) {
                        unread = false;
                        BEFORE_READING.forEach(Runnable::run);
                    }
                    try {
                        return method.invoke(server, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
