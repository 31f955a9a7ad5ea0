package io.moldau.broker;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.partition.TopicFacts;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreError;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks topics as {@link TopicConfig#isUnconfirmed unconfirmed} when their settings may be lost or out of date: in the
 * store, so that every replica holds its records and an operator sees it. On the controller loop.
 */
final class UnconfirmedTopics {

    private static final Logger LOG = LoggerFactory.getLogger(UnconfirmedTopics.class);
    private static final long RETRY_MS = 1_000;

    private final MetadataStore store;
    private final Loop loop;
    private final TopicFacts.Source facts;
    private final StoredConfigs configs;
    private final LogStore logs;

    UnconfirmedTopics(MetadataStore store, Loop loop, TopicFacts.Source facts, StoredConfigs configs, LogStore logs) {
        this.store = store;
        this.loop = loop;
        this.facts = facts;
        this.configs = configs;
        this.logs = logs;
        configs.onMissing(this::onMissing);
    }

    /** Marks those topics of this broker's logs that the store has, and that pass a test. */
    void mark(Predicate<ConfigEntity> concerned, Runnable done) {
        List<String> topics = logs.logs().stream()
                .map(log -> log.partition().topic())
                .distinct()
                .filter(topic -> concerned.test(ConfigEntity.topic(topic)))
                .sorted()
                .toList();
        if (topics.isEmpty()) {
            done.run();
            return;
        }
        facts.read(
                topics,
                stored -> Gather.each(
                        loop,
                        topics.stream()
                                .filter(topic -> Objects.requireNonNull(stored.get(topic))
                                                .node()
                                        != null)
                                .map(ConfigEntity::topic)
                                .toList(),
                        this::mark,
                        (List<Boolean> all) -> done.run()));
    }

    /**
     * The node of a topic's settings goes with the topic, after its logs. While a log is left, something else has
     * removed the node, and the defaults must not delete what the settings kept.
     */
    private Optional<Map<String, String>> onMissing(ConfigEntity entity, Map<String, String> before) {
        if (entity.kind() != ConfigEntity.Kind.TOPICS || before.isEmpty()) {
            return Optional.empty();
        }
        Optional<Log> log = logs.logs().stream()
                .filter(each -> each.partition().topic().equals(entity.name()))
                .findFirst();
        log.ifPresent(any -> facts.read(List.of(entity.name()), stored -> {
            TopicFacts topic = Objects.requireNonNull(stored.get(entity.name()));
            Uuid id = topic.id();
            if (id != null && !id.equals(any.topicId())) {
                // A new topic without settings has taken the name.
                configs.forget(entity, marked(before));
            } else if (topic.node() != null && !topic.deleting()) {
                LOG.warn("the metadata store has lost the settings of topic {}: writes them back", entity.name());
                mark(entity, written -> {});
            }
        }));
        return log.map(any -> marked(before));
    }

    private void mark(ConfigEntity topic, Consumer<Boolean> done) {
        Map<String, String> known = marked(configs.of(topic));
        new ConfigWriter(store).change(topic, known, UnconfirmedTopics::marked, written -> {
            if (written.error().filter(StoreError::isConnection).isPresent()) {
                loop.schedule(RETRY_MS, () -> mark(topic, done));
                return;
            } else if (!written.isDone()) {
                LOG.error("topic {} is unconfirmed on this broker only: {}", topic.name(), written);
            }
            configs.onConfig(topic, Optional.of(written.isDone() ? written.value() : known));
            done.accept(true);
        });
    }

    private static Map<String, String> marked(Map<String, String> settings) {
        Map<String, String> marked = new TreeMap<>(settings);
        marked.put(TopicConfig.UNCONFIRMED, "true");
        return marked;
    }
}
