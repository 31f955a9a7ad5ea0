package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.fetch.Fetcher;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.protocol.metrics.ClientMetrics;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.Transport;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import java.lang.management.ManagementFactory;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds consumers. */
public final class Consumers {

    private static final Logger LOG = LoggerFactory.getLogger(Consumers.class);

    private Consumers() {}

    /**
     * A consumer with a runtime and MBeans of its own, which end when the consumer is closed. Connects when it is first
     * used.
     */
    public static <K, V> Consumer<K, V> open(
            ConsumerConfig config, Deserializer<? extends K> keys, Deserializer<? extends V> values) {
        BackgroundEvents events = new BackgroundEvents(SystemClock.INSTANCE);
        ClientRuntime runtime = ClientRuntime.start("consumer", config.client(), (where, cause) -> {
            LOG.error("defect on {}", where, cause);
            events.fail(cause);
        });
        ClientMetrics metrics = metrics(runtime, config);
        metrics.show(ManagementFactory.getPlatformMBeanServer());
        return on(withMetrics(runtime, metrics), metrics, config, keys, values, events);
    }

    /**
     * A consumer on a given runtime, which is closed with it; defects go to the fault handler of the runtime's loop.
     */
    public static <K, V> Consumer<K, V> on(
            ClientRuntime runtime,
            ConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values) {
        return on(runtime, metrics(runtime, config), config, keys, values, new BackgroundEvents(runtime.clock()));
    }

    /**
     * The method of version 0.1.0.
     *
     * @deprecated pass a {@link ClientRuntime}
     */
    @Deprecated(since = "0.3.0")
    public static <K, V> Consumer<K, V> on(
            Loop loop,
            Clock clock,
            Transport transport,
            RandomGenerator random,
            ConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            Runnable onClosed) {
        ClientSecurity security = SystemSecurity.INSTANCE.ofClient(config.client(), "consumer");
        return on(new ClientRuntime(loop, clock, transport, random, security, onClosed), config, keys, values);
    }

    private static ClientMetrics metrics(ClientRuntime runtime, ConsumerConfig config) {
        return new ClientMetrics("consumer", config.client().clientId(), runtime.clock());
    }

    /** Wraps a runtime so that closing it unregisters the MBeans. */
    private static ClientRuntime withMetrics(ClientRuntime runtime, ClientMetrics metrics) {
        return new ClientRuntime(
                runtime.loop(), runtime.clock(), runtime.transport(), runtime.random(), runtime.security(), () -> {
                    metrics.close();
                    runtime.close();
                });
    }

    private static <K, V> Consumer<K, V> on(
            ClientRuntime runtime,
            ClientMetrics metrics,
            ConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            BackgroundEvents events) {
        config.warnings().forEach(warning -> LOG.warn("consumer configuration: {}", warning));
        Loop loop = runtime.loop();
        Clock clock = runtime.clock();
        ClusterClient client = runtime.newClient(config.client(), config.autoCreateTopics(), metrics);
        client.onAuthenticationFailure(events::onAuthenticationFailure);
        ConsumerMetrics consumerMetrics = new ConsumerMetrics(metrics, client.calls(), clock, config.readCommitted());
        Backoff backoff = runtime.newRetryBackoff(config.client());
        Fetcher fetcher = new Fetcher(config, client, clock, backoff, events::add);
        ConsumerGroupConfig groupConfig = config.group();
        ConsumerGroup group = groupConfig == null
                ? null
                : new ConsumerGroup(config, groupConfig, client, clock, runtime.random(), backoff, events::add);
        Assignment assignment = new Assignment(loop, fetcher, config.offsetReset(), group, consumerMetrics);
        GroupMember member = null;
        if (group != null && groupConfig != null) {
            consumerMetrics.describeMember();
            Commits commits = new Commits(config, groupConfig, group, clock, loop, events, assignment);
            Rebalances rebalances = new Rebalances(group, loop, assignment, commits);
            member = new GroupMember(loop, groupConfig, group, commits, rebalances);
        }
        FetchBuffer<K, V> buffer = new FetchBuffer<>(
                config,
                assignment,
                consumerMetrics,
                keys,
                values,
                fetched -> loop.execute(() -> fetcher.onReleased(fetched)));
        return new Consumer<>(
                config,
                runtime,
                client,
                fetcher,
                events,
                new OffsetQueries(config, client, backoff, events),
                assignment,
                new Poller<>(config.maxPollRecords(), clock, events, assignment, buffer, member, consumerMetrics),
                member);
    }
}
