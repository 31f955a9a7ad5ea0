package io.moldau.broker.quota;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.QuotaEntity;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.protocol.runtime.Loop;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Tells a quota callback of stored quotas and of the cluster's metadata, one call at a time. Of the changes of one thing
 * that wait, it gets only the last, so a slow callback causes no backlog. On the store's loop.
 */
public final class CallbackUpdates implements ConfigFeed.Listener {

    private static final String LANE = "updates";
    private static final int RETRY_MS = 1_000;

    private final Plugin<QuotaCallbackPort> callback;
    private final Loop loop;

    /** By what they are about: the path of an entity, or nothing for the cluster. */
    private final Map<String, Consumer<QuotaCallbackPort>> waiting = new LinkedHashMap<>();

    /** Stays set after a timeout, until the call returns: a later update must not overtake it. */
    private final AtomicBoolean isRunning = new AtomicBoolean();

    private boolean isBusy;

    /** Has nothing to tell yet. */
    public CallbackUpdates(Plugin<QuotaCallbackPort> callback, Loop loop) {
        this.callback = callback;
        this.loop = loop;
    }

    @Override
    public void onConfig(ConfigEntity stored, Optional<Map<String, String>> settings) {
        QuotaEntity entity = StoredQuotas.quotaEntity(stored).orElse(null);
        if (entity != null && entity.ip() == null) {
            Map<String, String> limits = settings.orElse(Map.of());
            add(
                    stored.path(),
                    port -> entity.quotaTypes()
                            .forEach(type ->
                                    port.updateQuota(type, entity, ClientQuotas.limitIn(limits, stored, type))));
        }
    }

    /** The cluster's metadata has changed. */
    public void onMetadata(MetadataImage image) {
        add("", port -> {
            Map<String, Collection<PartitionMetadata>> topics = new HashMap<>();
            image.topics()
                    .forEach(
                            (name, topic) -> topics.put(name, topic.partitions().values()));
            port.updateCluster(image.controllerId(), image.brokers(), topics);
        });
    }

    private void add(String subject, Consumer<QuotaCallbackPort> update) {
        waiting.put(subject, update);
        if (!isBusy) {
            next();
        }
    }

    private void next() {
        isBusy = !waiting.isEmpty();
        if (!isBusy) {
            return;
        }
        String subject = waiting.keySet().iterator().next();
        Consumer<QuotaCallbackPort> update = Objects.requireNonNull(waiting.remove(subject));
        callback.call(LANE, port -> tryAlone(port, update), loop, (hasRun, failure) -> {
            if (Boolean.FALSE.equals(hasRun)
                    || failure instanceof TimeoutException
                    || failure instanceof RejectedExecutionException) {
                waiting.putIfAbsent(subject, update);
                loop.schedule(RETRY_MS, this::next);
            } else {
                next();
            }
        });
    }

    private boolean tryAlone(QuotaCallbackPort port, Consumer<QuotaCallbackPort> update) {
        if (!isRunning.compareAndSet(false, true)) {
            return false;
        }
        try {
            update.accept(port);
            return true;
        } finally {
            isRunning.set(false);
        }
    }
}
