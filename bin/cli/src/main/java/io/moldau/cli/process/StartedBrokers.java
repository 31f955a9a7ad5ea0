package io.moldau.cli.process;

import io.moldau.config.BrokerConfig;
import io.moldau.server.BrokerLauncher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the brokers of this process, writes a pid file for each, and stops them. Any thread may call.
 */
final class StartedBrokers implements BrokerLauncher {

    private static final Logger LOG = LoggerFactory.getLogger(StartedBrokers.class);

    private final BrokerLauncher launcher;
    private final Path pidFiles;
    private final Deque<RunningBroker> running = new ConcurrentLinkedDeque<>();
    private final CountDownLatch startFinished = new CountDownLatch(1);

    StartedBrokers(BrokerLauncher launcher, Path pidFiles) {
        this.launcher = launcher;
        this.pidFiles = pidFiles;
    }

    @Override
    public RunningBroker start(BrokerConfig config) throws IOException {
        RunningBroker broker = launcher.start(config);
        running.push(broker);
        PidFile.of(pidFiles, broker.id()).write();
        return broker;
    }

    /** The broker that was started first; only while it runs. */
    RunningBroker first() {
        return running.getLast();
    }

    /** Notes that no more brokers will be started, and that the started ones may be stopped. */
    void onStartFinished() {
        startFinished.countDown();
    }

    /**
     * Stops the brokers as soon as no start is in progress. A broker may serve clients already while its start has yet
     * to return: stopping waits for it, because the end of the process would otherwise be a crash for that broker.
     *
     * @param timeout how long a start may continue; log recovery can take minutes, and interrupting it loses nothing
     */
    void stopAfterStart(Duration timeout) {
        try {
            if (!startFinished.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "received a signal to stop, but the start has not finished after {} s: ending at once",
                        timeout.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stop();
    }

    /** Stops the brokers, in the reverse order of their start. */
    void stop() {
        for (RunningBroker broker = running.poll(); broker != null; broker = running.poll()) {
            try {
                broker.stop();
            } finally {
                PidFile.of(pidFiles, broker.id()).delete();
            }
        }
    }
}
