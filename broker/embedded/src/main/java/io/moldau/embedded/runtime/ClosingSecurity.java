package io.moldau.embedded.runtime;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.security.system.SystemSecurity;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The machine's security, whose threads end with their broker instead of some idle seconds later. */
final class ClosingSecurity extends SystemSecurity implements AutoCloseable {

    private static final int THREADS = 2;

    private final Queue<BackgroundThreads> started = new ConcurrentLinkedQueue<>();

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
}
