package io.moldau.embedded.runtime;

import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.system.SystemSecurity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The machine's security, whose threads end with their broker instead of some idle seconds later. */
final class ClosingSecurity implements SecurityPort, AutoCloseable {

    private static final int THREADS = 2;
    private static final int MAX_QUEUED = 1_000;

    private final Queue<BackgroundThreads> started = new ConcurrentLinkedQueue<>();

    @Override
    public byte[] read(String location) throws IOException {
        return SystemSecurity.INSTANCE.read(location);
    }

    @Override
    public Map<String, ServerMechanism> serverMechanisms(
            Settings broker, String listener, ScramCredentials credentials) {
        return SystemSecurity.INSTANCE.serverMechanisms(broker, listener, credentials);
    }

    @Override
    public ClientMechanism interBrokerMechanism(Settings broker, String listener) {
        return SystemSecurity.INSTANCE.interBrokerMechanism(broker, listener);
    }

    @Override
    public Background computingThreads(String name) {
        return waitingThreads(name);
    }

    @Override
    public Background waitingThreads(String name) {
        BackgroundThreads threads = new BackgroundThreads(name, THREADS, MAX_QUEUED);
        started.add(threads);
        return threads;
    }

    @Override
    public void close() {
        started.forEach(BackgroundThreads::close);
    }

    @Override
    public List<String> addressesOf(String host) {
        return SystemSecurity.INSTANCE.addressesOf(host);
    }
}
