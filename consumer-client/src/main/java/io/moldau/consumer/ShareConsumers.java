package io.moldau.consumer;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.client.ClientRuntime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds share consumers. */
public final class ShareConsumers {
    private static final Logger LOG = LoggerFactory.getLogger(ShareConsumers.class);

    private ShareConsumers() {}

    /** A share consumer with a runtime of its own, which ends when it is closed. Connects when it is first used. */
    public static <K, V> ShareConsumer<K, V> open(
            ShareConsumerConfig config, Deserializer<? extends K> keys, Deserializer<? extends V> values) {
        BackgroundEvents events = new BackgroundEvents(SystemClock.INSTANCE);
        ClientRuntime runtime =
                ClientRuntime.start("share-consumer", config.consumer().client(), (where, cause) -> {
                    LOG.error("defect on {}", where, cause);
                    events.fail(cause);
                });
        return on(runtime, config, keys, values, events);
    }

    /** A share consumer on a given runtime, which is closed with it; defects go to the fault handler of its loop. */
    public static <K, V> ShareConsumer<K, V> on(
            ClientRuntime runtime,
            ShareConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values) {
        return on(runtime, config, keys, values, new BackgroundEvents(runtime.clock()));
    }

    private static <K, V> ShareConsumer<K, V> on(
            ClientRuntime runtime,
            ShareConsumerConfig config,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values,
            BackgroundEvents events) {
        config.consumer().warnings().forEach(warning -> LOG.warn("consumer configuration: {}", warning));
        return new ShareConsumer<>(config, runtime, events, keys, values);
    }
}
