package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewPartitions;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What does not fit into the store is refused with its cause, and the controller stays. */
class StoreLimitsTest extends ControllerScene {

    private static final int HIGHEST = Integer.MAX_VALUE;

    private final Node one = new Node(1).start();

    private Result<TopicImage> create(NewTopic topic) {
        return one.create(topic).orElseThrow().get(0);
    }

    private void assertRefused(Result<?> result, ErrorCode error) {
        assertThat(result.error()).isEqualTo(error);
        assertThat(result.message()).contains("bytes in the metadata store");
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("1");
    }

    @Test
    void aTopicWithTooManyPartitions() {
        assertRefused(create(topic("t", 100_000, 1)), ErrorCode.INVALID_PARTITIONS);
        assertThat(tree.text("/brokers/topics/t")).isNull();
    }

    @Test
    void tooManyAddedPartitions() {
        create(topic("t", 1, 1));
        List<Result<String>> results = new ArrayList<>();
        one.controller.createPartitions(
                List.of(new NewPartitions("t", 100_000, List.of())),
                false,
                answer -> results.addAll(answer.orElseThrow()));
        scheduler.runReady();
        assertRefused(results.get(0), ErrorCode.INVALID_PARTITIONS);
    }

    @Test
    void aReassignmentOfTooManyPartitions() {
        List<Integer> target = IntStream.range(HIGHEST - 50, HIGHEST).boxed().toList();
        target.forEach(id -> new Node(id).start());
        Map<Integer, List<Integer>> replicas = new TreeMap<>();
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        for (int partition = 0; partition < 1_000; partition++) {
            replicas.put(partition, List.of(1));
            targets.put(new TopicPartition("t", partition), Optional.of(target));
        }
        create(new NewTopic("t", -1, -1, replicas, Map.of()));
        String before = tree.text("/brokers/topics/t");
        List<Result<Boolean>> results = new ArrayList<>();
        one.controller.reassign(
                targets, true, answer -> results.addAll(answer.orElseThrow().values()));
        scheduler.runReady();
        assertThat(results)
                .hasSize(1_000)
                .allSatisfy(result -> assertRefused(result, ErrorCode.INVALID_REPLICA_ASSIGNMENT));
        assertThat(tree.text("/brokers/topics/t")).isEqualTo(before);
    }

    @Test
    void settingsThatAreTooLong() {
        Map<String, String> settings = Map.of("leader.replication.throttled.replicas", "0:1,".repeat(300_000));
        assertRefused(create(new NewTopic("t", 1, 1, Map.of(), settings)), ErrorCode.INVALID_CONFIG);
        List<Outcome<?>> outcomes = new ArrayList<>();
        one.loop.call(
                () -> new ConfigWriter(one.store).change(ConfigEntity.topic("t"), before -> settings, outcomes::add));
        scheduler.runReady();
        assertThat(outcomes).singleElement().asString().contains("bytes in the metadata store");
        assertThat(tree.text("/config/topics/t")).isNull();
    }

    @Test
    void moreTopicsThanTheStoreCanList() {
        List<NewTopic> topics = IntStream.range(0, 16_000)
                .mapToObj(i -> topic("x".repeat(240) + (100_000 + i), 1, 1))
                .toList();
        List<Result<TopicImage>> results = new ArrayList<>();
        one.controller.createTopics(
                Stream.concat(topics.stream(), Stream.of(topic("last", 1, 1))).toList(),
                true,
                answer -> results.addAll(answer.orElseThrow()));
        scheduler.runReady();
        assertThat(results.subList(15_999, 16_001))
                .map(Result::error)
                .containsExactly(ErrorCode.NONE, ErrorCode.POLICY_VIOLATION);
    }

    @Test
    void aRequestThatTheStoreRefusesDoesNotEndTheEpoch() {
        one.store.deny("/brokers/topics/t");
        assertThat(one.create(topic("t", 1, 1))).isEmpty();
        scheduler.advance(1_000);
        assertThat(create(topic("other", 1, 1)).error()).isEqualTo(ErrorCode.NONE);
        assertThat(tree.text(StorePaths.CONTROLLER_EPOCH)).isEqualTo("1");
    }

    @Test
    void epochsFollowSlowlyWhileTheStoreRefusesAnElection() {
        Node two = new Node(2).start();
        create(topic("t", 1, 2));
        one.store.deny("/brokers/topics/t");
        two.store.expire();
        scheduler.advance(60_000);
        assertThat(Integer.parseInt(String.valueOf(tree.text(StorePaths.CONTROLLER_EPOCH))))
                .isLessThan(30);
    }

    @Test
    void theHighestBrokerIdLeads() {
        new Node(HIGHEST).start();
        assertThat(create(new NewTopic("t", -1, -1, Map.of(0, List.of(HIGHEST)), Map.of()))
                        .error())
                .isEqualTo(ErrorCode.NONE);
        assertThat(tree.text("/brokers/topics/t/partitions/0/state")).contains("\"leader\":" + HIGHEST);
        assertThat(StorePaths.numbers(List.of("2147483648", "99999999999", "01", "-1")))
                .isEmpty();
    }
}
