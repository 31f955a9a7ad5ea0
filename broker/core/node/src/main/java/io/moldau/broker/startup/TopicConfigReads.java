package io.moldau.broker.startup;

import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.store.StoreError;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads the settings of topics that are new on this broker: a topic's creation may arrive shortly before the
 * notification of its settings, and its logs must start with the stored settings. Partitions of one topic that are
 * created at the same time share one read, even thousands of them. On the controller loop.
 */
public final class TopicConfigReads implements BiConsumer<String, Consumer<TopicConfig>> {

    private static final long RETRY_MS = 500;

    private final Loop loop;
    private final ConfigFeed feed;
    private final TopicConfigs configs;
    private final UnconfirmedTopics unconfirmed;

    /** The callbacks that wait for the settings of each topic; at most as many as partitions that are being created. */
    private final Map<String, List<Consumer<TopicConfig>>> waiting = new HashMap<>();

    public TopicConfigReads(ConfigFeed feed, TopicConfigs configs, UnconfirmedTopics unconfirmed, Loop loop) {
        this.loop = loop;
        this.unconfirmed = unconfirmed;
        this.feed = feed;
        this.configs = configs;
    }

    @Override
    public void accept(String topic, Consumer<TopicConfig> read) {
        List<Consumer<TopicConfig>> others = waiting.get(topic);
        if (others != null) {
            others.add(read);
            return;
        }
        waiting.put(topic, new ArrayList<>(List.of(read)));
        refresh(topic);
    }

    /** Waits for the store: the defaults, or the settings of an earlier topic of this name, could delete records. */
    private void refresh(String topic) {
        feed.refresh(ConfigEntity.topic(topic), outcome -> {
            if (outcome.error().filter(StoreError::isConnection).isPresent()) {
                loop.schedule(RETRY_MS, () -> refresh(topic));
            } else {
                unconfirmed.holdIfMissing(topic, () -> answer(topic));
            }
        });
    }

    private void answer(String topic) {
        TopicConfig config = configs.of(topic);
        Objects.requireNonNull(waiting.remove(topic)).forEach(one -> one.accept(config));
    }
}
