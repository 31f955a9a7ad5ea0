package io.moldau.chaos.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The coordinator of many groups is killed and its data directory deleted. The new coordinator has every acknowledged
 * commit, and no group rebalances. With checkpoints the recovery takes no longer for a long history than for a short
 * one.
 */
@Tag("chaos")
class RecoveryIT {

    private static final int MEMBERS = Integer.getInteger("moldau.members", 100);
    private static final long COMMITS = Long.getLong("moldau.commits", 4_000);

    /**
     * The largest factor by which tests multiply the commits: 10 shows whether the recovery time grows with the
     * history.
     */
    private static final int MAX_FACTOR = Integer.getInteger("moldau.times", 1);

    /** How often each case with checkpoints runs, as single recoveries of a tenth of a second vary a lot. */
    private static final int REPEATS = Integer.getInteger("moldau.repeats", 1);

    /** The largest number of records that a recovery replays, except for those written during a checkpoint. */
    private static final long CHECKPOINT_RECORDS = Long.getLong("moldau.checkpoint.records", 1_000);

    /** The largest number of commits in flight. */
    private static final long IN_FLIGHT = 2L * MEMBERS;

    private static final int MEMBERS_PER_GROUP = 10;
    private static final String TOPIC = "work";
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final LightGroups.Timing TIMING = new LightGroups.Timing(30_000, 1_000);

    @ParameterizedTest(name = "{0} times the commits, checkpoints: {1}")
    @CsvSource({"1, true", "10, true", "1, false", "10, false"})
    void theNewCoordinatorHasEveryAcknowledgedCommit(int factor, boolean checkpoints) throws Exception {
        boolean kafka = BrokerKind.underTest() == BrokerKind.KAFKA; // which has no checkpoints
        assumeTrue(factor <= MAX_FACTOR && (checkpoints || !kafka), "needs -Dmoldau.times=" + factor + " and Moldau");
        List<Long> durationsMs = new ArrayList<>();
        for (int i = 0; i < (checkpoints ? REPEATS : 1); i++) {
            durationsMs.add(recover(factor, checkpoints, kafka).durationMs());
        }
        Collections.sort(durationsMs);
        System.out.printf(
                "RecoveryIT: %d commits, checkpoints %s: recovered within %s ms, median %d%n",
                COMMITS * factor, checkpoints ? "on" : "off", durationsMs, durationsMs.get(durationsMs.size() / 2));
    }

    private static Recovery recover(int factor, boolean checkpoints, boolean kafka) throws Exception {
        try (Cluster cluster = Cluster.start("Recovery", broker -> settings(broker, checkpoints), 1, 2, 3);
                Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, MEMBERS_PER_GROUP, (short) 3)))
                    .all()
                    .get();
            try (LightGroups groups = LightGroups.start(
                    cluster.bootstrap(), TOPIC, MEMBERS / MEMBERS_PER_GROUP, MEMBERS_PER_GROUP, TIMING)) {
                await("all members", groups::areSettled);
                commit(groups, COMMITS * factor);
                Map<String, Integer> generations = generations(groups);
                List<Integer> joins =
                        groups.members().stream().map(LightMember::joins).toList();

                int coordinator = coordinator(admin);
                groups.commit(MEMBERS * 10L); // some are in flight when the coordinator is killed
                BrokerProcess killed = cluster.broker(coordinator);
                killed.kill9();
                Map<String, Map<Integer, Long>> acknowledged = groups.acknowledged();
                delete(killed.data());
                long killedNs = System.nanoTime();
                await("the rest of the commits", () -> groups.stats().commits() >= COMMITS * factor + MEMBERS * 10L);
                long resumedMs = (System.nanoTime() - killedNs) / 1_000_000;

                assertThat(generations(groups)).isEqualTo(generations);
                assertThat(groups.members().stream().map(LightMember::joins).toList())
                        .as("joins of each member")
                        .isEqualTo(joins);
                assertCommitted(admin, acknowledged);
                assertCommitted(admin, groups.acknowledged());
                assertStable(admin, generations.keySet());
                Recovery recovery = kafka ? Recovery.NONE : Recovery.of(cluster);
                if (!kafka && checkpoints) {
                    assertThat(recovery.replayedRecords()).isLessThanOrEqualTo(CHECKPOINT_RECORDS + IN_FLIGHT);
                }
                if (!kafka && !checkpoints) {
                    assertThat(recovery.replayedRecords()).isGreaterThanOrEqualTo(COMMITS * factor);
                }
                System.out.printf(
                        "RecoveryIT: %d members, %d commits, checkpoints %s: %d records replayed in %d ms;"
                                + " all further commits acknowledged %d ms after the kill; %s%n",
                        MEMBERS,
                        COMMITS * factor,
                        kafka ? "unknown" : checkpoints ? "on" : "off",
                        recovery.replayedRecords(),
                        recovery.durationMs(),
                        resumedMs,
                        groups.stats().errors());
                return recovery;
            }
        }
    }

    private static void settings(BrokerProcess broker, boolean checkpoints) {
        broker.with("replica.lag.time.max.ms", "60000")
                .with("group.initial.rebalance.delay.ms", "500")
                .with("offsets.topic.replication.factor", "3")
                .with("offsets.topic.num.partitions", "1")
                .with("log.cleaner.enable", "false") // compaction would shorten the history
                .with("min.insync.replicas", "2");
        if (broker.kind() == BrokerKind.MOLDAU) {
            broker.with("moldau.coordinator.checkpoint.records", Long.toString(checkpoints ? CHECKPOINT_RECORDS : 0));
        }
    }

    /** The recovery of a coordinator, as {@code moldau coordinator describe} reports it. */
    private record Recovery(long replayedRecords, long durationMs) {

        static final Recovery NONE = new Recovery(-1, -1);

        private static final Pattern DESCRIBED = Pattern.compile("\"replayed\":(\\d+),\"recovery_ms\":(\\d+)");

        static Recovery of(Cluster cluster) {
            String described = MoldauCommand.run(cluster.bootstrap(), 0, "coordinator", "describe", "--format", "json");
            Matcher matcher = DESCRIBED.matcher(described);
            assertThat(matcher.find()).as(described).isTrue();
            return new Recovery(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
        }
    }

    private static void commit(LightGroups groups, long count) {
        groups.commit(count);
        await(count + " commits", () -> groups.stats().commits() >= count);
    }

    private static Map<String, Integer> generations(LightGroups groups) {
        Map<String, Integer> generations = new HashMap<>();
        groups.members().forEach(member -> generations.put(member.group(), member.generation()));
        return generations;
    }

    private static int coordinator(Admin admin) throws Exception {
        return describe(admin, List.of("light-0")).get(0).coordinator().id();
    }

    private static List<ConsumerGroupDescription> describe(Admin admin, List<String> groups) throws Exception {
        return new ArrayList<>(admin.describeConsumerGroups(groups).all().get().values());
    }

    private static void assertStable(Admin admin, Set<String> groups) throws Exception {
        for (ConsumerGroupDescription group : describe(admin, List.copyOf(groups))) {
            assertThat(group.state().toString()).as(group.groupId()).isEqualTo("Stable");
            assertThat(group.members()).as(group.groupId()).hasSize(MEMBERS_PER_GROUP);
        }
    }

    /** Requires that each committed offset is at least the acknowledged one. */
    private static void assertCommitted(Admin admin, Map<String, Map<Integer, Long>> acknowledged) throws Exception {
        Map<String, ListConsumerGroupOffsetsSpec> wanted = acknowledged.keySet().stream()
                .collect(Collectors.toMap(group -> group, group -> new ListConsumerGroupOffsetsSpec()));
        var committed = admin.listConsumerGroupOffsets(wanted).all().get();
        acknowledged.forEach((group, offsets) -> {
            Map<Integer, Long> found = new HashMap<>();
            Objects.requireNonNull(committed.get(group))
                    .forEach((partition, offset) -> found.put(partition.partition(), offset.offset()));
            offsets.forEach((partition, offset) -> {
                if (offset > 0) {
                    assertThat(found.getOrDefault(partition, -1L))
                            .as("committed by " + group + " in partition " + partition)
                            .isGreaterThanOrEqualTo(offset);
                }
            });
        });
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }
}
