package io.moldau.protocol.transport.client;

import io.moldau.config.ClientConfig;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.FaultHandler;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.runtime.system.SystemRandom;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop, clock and transport of one producer, consumer or admin client.
 *
 * @param loop owns the client's state; other clients may share it
 * @param random used on the loop only
 * @param onClose releases what the other components need; runs on the thread that closes the client
 */
public record ClientRuntime(
        Loop loop, Clock clock, Transport transport, RandomGenerator random, ClientSecurity security, Runnable onClose)
        implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClientRuntime.class);

    /** Host names that wait to be resolved: more than any cluster has brokers. */
    private static final int MAX_LOOKUPS = 1_000;

    /** The runtime of a client without TLS and SASL. */
    public ClientRuntime(Loop loop, Clock clock, Transport transport, RandomGenerator random, Runnable onClose) {
        this(loop, clock, transport, random, ClientSecurity.PLAINTEXT, onClose);
    }

    /**
     * A loop, sockets and a resolver of the client's own, on the system's clock.
     *
     * @param name prefix of the threads' names
     * @throws io.moldau.config.ConfigException if the client's stores or credentials cannot be used
     */
    public static ClientRuntime start(String name, ClientConfig config, FaultHandler faults) {
        ClientSecurity security = SystemSecurity.INSTANCE.ofClient(config, name);
        NettyLoopGroup loops = new NettyLoopGroup(name, 1, faults);
        BackgroundThreads resolver = new BackgroundThreads(name + "-resolver", 1, MAX_LOOKUPS);
        return new ClientRuntime(
                loops.loops().get(0),
                SystemClock.INSTANCE,
                new NettyTransport(loops, resolver),
                SystemRandom.create(),
                security,
                () -> {
                    loops.close();
                    resolver.close();
                });
    }

    /** A client of the configured cluster; connects when it is first used. */
    public ClusterClient newClient(ClientConfig config, boolean autoCreateTopics) {
        return newClient(config, autoCreateTopics, new ClientMetrics("admin-client", config.clientId(), clock));
    }

    /** A client of the configured cluster that reports its connections in {@code metrics}. */
    public ClusterClient newClient(ClientConfig config, boolean autoCreateTopics, ClientMetrics metrics) {
        return new ClusterClient(config, autoCreateTopics, transport, loop, clock, random, metrics, security);
    }

    /** The configured waits between two attempts of a request. */
    public Backoff newRetryBackoff(ClientConfig config) {
        return new Backoff(config.retryBackoffMs(), config.retryBackoffMaxMs(), random);
    }

    /**
     * Runs a client's last tasks, each in its own loop iteration, and waits for them; not on the loop. A loop
     * that does not respond within {@code timeout}, because of a user's callback for instance, runs them later.
     */
    public void runLast(List<Runnable> tasks, Duration timeout) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Runnable task : tasks) {
            done = done.thenRunAsync(task, loop);
        }
        try {
            done.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the client closes without its last tasks", e);
        }
    }

    @Override
    public void close() {
        onClose.run();
    }
}
