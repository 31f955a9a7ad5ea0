package io.moldau.broker.metadata;

import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration in force for each topic: its own settings over the broker's. Any thread may read; changes arrive on
 * the store's loop.
 */
public final class TopicConfigs {

    private static final Logger LOG = LoggerFactory.getLogger(TopicConfigs.class);

    private final CurrentBrokerConfig broker;
    private final List<Listener> listeners = new ArrayList<>();
    private volatile Image image;

    /**
     * The configurations that result from the stored settings.
     *
     * @param overrides the settings of each topic that has any
     * @param topics the same topics' configurations
     */
    private record Image(
            HashPMap<String, Map<String, String>> overrides,
            HashPMap<String, TopicConfig> topics,
            TopicConfig defaults) {}

    /** Notified of changes, on the store's loop. */
    public interface Listener {

        /** A topic's configuration has changed. */
        void onTopic(String topic, TopicConfig config);

        /** The broker's settings have changed, and with them possibly the configuration of every topic. */
        void onAllTopics();
    }

    public TopicConfigs(CurrentBrokerConfig broker, StoredConfigs stored) {
        this.broker = broker;
        this.image = new Image(HashTreePMap.empty(), HashTreePMap.empty(), TopicConfig.of(Map.of(), broker.get()));
        broker.listen(this::onBroker);
        stored.listen((entity, config) -> {
            if (entity.kind() == ConfigEntity.Kind.TOPICS) {
                onTopic(entity.name(), config);
            }
        });
    }

    /** The configuration in force for a topic, known or not. Any thread. */
    public TopicConfig of(String topic) {
        Image now = image;
        return now.topics().getOrDefault(topic, now.defaults());
    }

    /** Notifies {@code listener} of each change. Called at startup only. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    private void onTopic(String topic, Optional<Map<String, String>> config) {
        Image before = image;
        TopicConfig next =
                config.map(overrides -> read(topic, overrides, broker.get())).orElse(before.defaults());
        image = config.isPresent()
                ? new Image(
                        before.overrides().plus(topic, config.get()),
                        before.topics().plus(topic, next),
                        before.defaults())
                : new Image(before.overrides().minus(topic), before.topics().minus(topic), before.defaults());
        listeners.forEach(listener -> listener.onTopic(topic, next));
    }

    private void onBroker(BrokerConfig changed) {
        Map<String, TopicConfig> topics = new HashMap<>();
        image.overrides().forEach((topic, overrides) -> topics.put(topic, read(topic, overrides, changed)));
        image = new Image(image.overrides(), HashTreePMap.from(topics), TopicConfig.of(Map.of(), changed));
        listeners.forEach(Listener::onAllTopics);
    }

    private static TopicConfig read(String topic, Map<String, String> overrides, BrokerConfig broker) {
        return TopicConfig.ofStored(
                overrides, broker, problem -> LOG.warn("topic {}: stored setting ignored: {}", topic, problem));
    }
}
