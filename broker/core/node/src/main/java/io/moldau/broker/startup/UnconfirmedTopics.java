package io.moldau.broker.startup;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.broker.partition.TopicFacts;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks topics as {@link TopicConfig#isUnconfirmed unconfirmed} when their settings may be lost or out of date: in the
 * store, so that every replica holds its records and an operator sees it. On the controller loop.
 */
public final class UnconfirmedTopics {

    private static final Logger LOG = LoggerFactory.getLogger(UnconfirmedTopics.class);
    private static final long RETRY_MS = 1_000;

    private final MetadataStore store;
    private final Loop loop;
    private final TopicFacts.Source facts;
    private final StoredConfigs configs;
    private final LogStore logs;

    public UnconfirmedTopics(
            MetadataStore store, Loop loop, TopicFacts.Source facts, StoredConfigs configs, LogStore logs) {
        this.store = store;
        this.loop = loop;
        this.facts = facts;
        this.configs = configs;
        this.logs = logs;
        configs.onMissing(this::onMissing);
    }

    /** Marks each topic that has the name of one of this broker's logs: the store may be older than any of them. */
    void markAll(Runnable done) {
        mark(logs.logs(), (log, topic) -> true, done);
    }

    /** Marks the topics of this broker's logs that pass a test, but no later topic that has taken the name of one. */
    void mark(Predicate<ConfigEntity> concerned, Runnable done) {
        mark(
                logs.logs().stream()
                        .filter(log -> concerned.test(
                                ConfigEntity.topic(log.partition().topic())))
                        .toList(),
                (log, topic) ->
                        topic.id() == null || log.topicId() == null || Objects.equals(topic.id(), log.topicId()),
                done);
    }

    private void mark(Collection<Log> concerned, BiPredicate<Log, TopicFacts> applies, Runnable done) {
        if (concerned.isEmpty()) {
            done.run();
            return;
        }
        Map<String, List<Log>> byTopic = concerned.stream()
                .collect(Collectors.groupingBy(log -> log.partition().topic(), TreeMap::new, Collectors.toList()));
        facts.read(byTopic.keySet(), stored -> {
            List<ConfigEntity> topics = new ArrayList<>();
            byTopic.forEach((name, ofTopic) -> {
                TopicFacts topic = Objects.requireNonNull(stored.get(name));
                if (topic.node() != null && ofTopic.stream().anyMatch(log -> applies.test(log, topic))) {
                    topics.add(ConfigEntity.topic(name));
                }
            });
            if (!topics.isEmpty()) {
                LOG.warn(
                        "marks {} topics as unconfirmed, such as {}: their settings may be lost or out of date",
                        topics.size(),
                        topics.get(topics.size() - 1).name());
            }
            Gather.each(loop, topics, this::write, (List<Boolean> all) -> done.run());
        });
    }

    /** That a new log's topic has no settings is known only if the store has the topic. */
    void holdIfMissing(String topic, Runnable done) {
        ConfigEntity entity = ConfigEntity.topic(topic);
        if (configs.has(entity) || !StorePaths.isValidName(topic)) {
            done.run();
            return;
        }
        store.read(StorePaths.topic(topic), read -> {
            if (read.isDone() && read.value().isEmpty() && !configs.has(entity)) {
                configs.substitute(entity, marked(Map.of()));
            }
            done.run();
        });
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
                write(entity, written -> {});
            }
        }));
        return log.map(any -> marked(before));
    }

    private void write(ConfigEntity topic, Consumer<Boolean> done) {
        Map<String, String> known = marked(configs.of(topic));
        new ConfigWriter(store).change(topic, () -> known, UnconfirmedTopics::marked, written -> {
            if (written.error().filter(StoreError::isConnection).isPresent()) {
                loop.schedule(RETRY_MS, () -> write(topic, done));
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
