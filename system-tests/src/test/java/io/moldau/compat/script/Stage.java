package io.moldau.compat.script;

import io.moldau.process.AccessRules;
import io.moldau.process.Limits;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** A broker on which scripts play, and its topics. Any thread. */
final class Stage implements AutoCloseable {
    private static final int THREADS = 6;

    /** Shorter than {@link Limits#HANG}, since every step that differs waits so long. */
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("moldau.patience.s", 60));

    private final String address;
    private final Admin admin;
    private final Map<String, Uuid> idsByName = new ConcurrentHashMap<>();
    private final Map<Uuid, String> namesById = new ConcurrentHashMap<>();

    /** Creates the topics that all scenarios share, and waits for the coordinators. */
    Stage(String address) throws Exception {
        this.address = address;
        this.admin = Admin.create(Map.of(
                "bootstrap.servers", address,
                "request.timeout.ms", Limits.HANG_MS,
                "default.api.timeout.ms", Limits.HANG_MS));
        admin.fenceProducers(List.of("first")).all().get();
        admin.listConsumerGroupOffsets("first").all().get();
        create("six", 6);
        create("twelve", 12);
        create("one", 1);
    }

    /**
     * Plays the scenarios, several at a time.
     *
     * @param expected what a repeated step waits for
     * @return the answers, in the order of the script
     */
    Map<Step, String> play(Script script, Function<Step, String> expected) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<Future<Map<Step, String>>> parts = script.scenarios().stream()
                    .map(scenario -> threads.submit(() -> play(scenario, expected)))
                    .toList();
            Map<Step, String> answers = new LinkedHashMap<>();
            for (Future<Map<Step, String>> part : parts) {
                answers.putAll(part.get());
            }
            return answers;
        } finally {
            threads.shutdownNow();
        }
    }

    private Map<Step, String> play(Script.Scenario scenario, Function<Step, String> expected) throws IOException {
        Map<Step, String> answers = new LinkedHashMap<>();
        try (Play play = new Play(this, scenario.group())) {
            for (Step step : scenario.steps()) {
                try {
                    await(PATIENCE).until(() -> {
                        String answer = play.answer(step);
                        answers.put(step, answer);
                        return step.isRepeated() ? answer.equals(expected.apply(step)) : !isLoading(answer);
                    });
                } catch (ConditionTimeoutException e) {
                    answers.putIfAbsent(step, "no answer");
                }
            }
        }
        return answers;
    }

    private static boolean isLoading(String answer) {
        return answer.matches(".*(COORDINATOR_(LOAD_IN_PROGRESS|NOT_AVAILABLE)|NOT_COORDINATOR|CONCURRENT_TRANS).*");
    }

    Wire connect(String clientId) throws IOException {
        return new Wire(address, clientId);
    }

    void create(String topic, int partitions) throws Exception {
        var created = admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)));
        Uuid id = Uuid.parse(created.topicId(topic).get().toString());
        idsByName.put(topic, id);
        namesById.put(id, topic);
        awaitPartitions(topic, partitions);
    }

    void grow(String topic, int partitions) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions)))
                .all()
                .get();
        awaitPartitions(topic, partitions);
    }

    void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        awaitPartitions(topic, 0);
    }

    /** Kafka's coordinators are the last to learn of a change, so a group of its own asks one. */
    private void awaitPartitions(String topic, int count) throws IOException {
        var join = ConsumerGroupHeartbeatRequest.builder()
                .groupId("probe-" + topic)
                .memberId("probe")
                .rebalanceTimeoutMs(Limits.HANG_MS)
                .subscribedTopicNames(List.of(topic))
                .topicPartitions(List.of())
                .build();
        try (Wire wire = connect("probe")) {
            await(Limits.HANG).until(() -> {
                var assignment =
                        wire.call(join, 1, ConsumerGroupHeartbeatResponse::read).assignment();
                return assignment != null
                        && assignment.topicPartitions().stream()
                                        .mapToInt(each -> each.partitions().size())
                                        .sum()
                                == count;
            });
        }
    }

    /** A resource without a rule allows everything, and one with rules only what they name. */
    void allow(ResourceType type, String name, AclOperation operation) throws Exception {
        AclBinding rule = AccessRules.allow("ANONYMOUS", operation, type, name);
        admin.createAcls(List.of(rule)).all().get();
        await(Limits.HANG)
                .until(() -> !admin.describeAcls(rule.toFilter()).values().get().isEmpty());
    }

    /** For a topic that never existed, an id that no broker knows. */
    Uuid id(String topic) {
        return idsByName.getOrDefault(topic, new Uuid(7, 7));
    }

    String name(Uuid topicId) {
        return namesById.getOrDefault(topicId, "unknown");
    }

    private static ConditionFactory await(Duration limit) {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(limit);
    }

    @Override
    public void close() {
        admin.close();
    }
}
