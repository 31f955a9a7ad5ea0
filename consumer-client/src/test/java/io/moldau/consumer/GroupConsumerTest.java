package io.moldau.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.group.FakeCoordinator;
import io.moldau.consumer.group.FakeHeartbeats;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A group member as its user sees it: callbacks, commits and the records that polls return. */
@ExtendWith(LeakGuard.class)
@Timeout(300)
class GroupConsumerTest {

    private static final Duration LONG = Duration.ofMinutes(4);
    private static final Duration SHORT = Duration.ofMillis(20);
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final TopicPartition T1 = new TopicPartition("t", 1);

    private final List<Throwable> faults = new ArrayList<>();
    private final NettyLoopGroup loops = new NettyLoopGroup("test", 1, (where, cause) -> {
        cause.printStackTrace();
        faults.add(cause);
    });
    private final BackgroundThreads background = new BackgroundThreads("dns", 1, 10);
    private final NettyTransport transport = new NettyTransport(loops, background);
    private final FakeCluster cluster = new FakeCluster(transport, 2);
    private final FakeCoordinator coordinator = new FakeCoordinator(cluster.brokers.values());
    private final List<String> calls = new ArrayList<>();

    private final RebalanceListener listener = new RebalanceListener() {
        @Override
        public void onPartitionsAssigned(Set<TopicPartition> partitions) {
            calls.add("assigned " + new TreeSet<>(partitions));
        }

        @Override
        public void onPartitionsRevoked(Set<TopicPartition> partitions) {
            calls.add("revoked " + new TreeSet<>(partitions) + " with " + offsets());
        }

        @Override
        public void onPartitionsLost(Set<TopicPartition> partitions) {
            calls.add("lost " + new TreeSet<>(partitions));
        }
    };

    @AfterEach
    void close() {
        cluster.brokers.values().forEach(broker -> broker.stop());
        background.close();
        loops.close();
        assertThat(faults).isEmpty();
    }

    private Consumer<String, String> consumer(String... pairs) {
        return consumer(() -> {}, pairs);
    }

    private Consumer<String, String> consumer(Runnable onClosed, String... pairs) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "group.id",
                "g",
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                "3600000",
                "heartbeat.interval.ms",
                "20",
                "retry.backoff.ms",
                "1",
                "reconnect.backoff.ms",
                "1"));
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put(pairs[i], pairs[i + 1]);
        }
        return Consumers.on(
                new ClientRuntime(loops.loops().get(0), SystemClock.INSTANCE, transport, new Random(1), onClosed),
                ConsumerConfig.of(properties),
                Deserializers.string(),
                Deserializers.string());
    }

    private void onLoop(Runnable action) {
        CountDownLatch done = new CountDownLatch(1);
        loops.loops().get(0).execute(() -> {
            action.run();
            done.countDown();
        });
        try {
            done.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void fill(int partition, int count) {
        FakeCluster.Log log = cluster.log(partition);
        log.add(Batches.batch(log.end, count), log.end, log.end + count);
    }

    /** The committed offsets, as {@code t-0=5}. */
    private List<String> offsets() {
        List<String> offsets = new ArrayList<>();
        onLoop(() ->
                coordinator.committed.forEach((partition, offset) -> offsets.add(partition + "=" + offset.offset())));
        offsets.sort(null);
        return offsets;
    }

    private static int pollUntil(Consumer<String, String> consumer, BooleanSupplier condition) {
        int records = 0;
        long deadline = System.nanoTime() + LONG.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            records += consumer.poll(SHORT).size();
        }
        return records;
    }

    private static void take(Consumer<String, String> consumer, int count) {
        int[] taken = new int[1];
        long deadline = System.nanoTime() + LONG.toNanos();
        while (taken[0] < count) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            taken[0] += consumer.poll(SHORT).size();
        }
        assertThat(taken[0]).isEqualTo(count);
    }

    @Test
    void startsAtCommittedOffsetsOrElseWhereAutoOffsetResetSays() {
        fill(0, 5);
        fill(1, 5);
        coordinator.committed.put(T0, OffsetAndMetadata.at(3));
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 2 + 5);
            assertThat(calls).containsExactly("assigned [t-0, t-1]");
            assertThat(consumer.assignment()).containsExactlyInAnyOrder(T0, T1);
            assertThat(consumer.subscription()).containsExactly("t");
        }
        assertThat(calls.get(1)).isEqualTo("revoked [t-0, t-1] with [t-0=5, t-1=5]");
    }

    @Test
    void aPartitionWithoutACommittedOffsetFailsIfAutoOffsetResetIsNone() {
        try (Consumer<String, String> consumer = consumer("auto.offset.reset", "none")) {
            consumer.subscribe(List.of("t"));
            ConsumeException refused =
                    catchThrowableOfType(ConsumeException.class, () -> pollUntil(consumer, () -> false));
            assertThat(refused.reason()).isEqualTo(Reason.NO_POSITION);
        }
    }

    @Test
    void commitsBeforeARevocationAndContinuesBehindTheCommit() {
        fill(0, 5);
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 5);
            assertThat(consumer.position(T1, LONG)).isZero();
            assertThat(offsets()).isEmpty();
            onLoop(() -> coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.REBALANCE_IN_PROGRESS));
            int again = pollUntil(consumer, () -> calls.size() == 3);
            assertThat(calls)
                    .containsExactly(
                            "assigned [t-0, t-1]", "revoked [t-0, t-1] with [t-0=5, t-1=0]", "assigned [t-0, t-1]");
            onLoop(() -> fill(0, 1));
            take(consumer, 1 - again);
        }
    }

    @Test
    void aCooperativeMemberKeepsPartitionsDuringARebalance() {
        fill(0, 5);
        onLoop(() -> coordinator.given = List.of(T0, T1));
        try (Consumer<String, String> consumer = consumer("partition.assignment.strategy", "cooperative-sticky")) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 5);
            assertThat(consumer.position(T1, LONG)).isZero();
            consumer.pause(List.of(T0));
            onLoop(() -> {
                coordinator.given = List.of(T0);
                coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.REBALANCE_IN_PROGRESS);
            });
            pollUntil(consumer, () -> calls.size() == 4);
            assertThat(calls)
                    .as("the second rebalance assigns the revoked partition to others")
                    .containsExactly(
                            "assigned [t-0, t-1]", "revoked [t-1] with [t-0=5, t-1=0]", "assigned []", "assigned []");
            assertThat(consumer.paused()).containsExactly(T0);
            assertThat(consumer.position(T0, LONG)).isEqualTo(5);
        }
    }

    @Test
    void doesNotCommitLostPartitions() {
        fill(0, 5);
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 5);
            onLoop(() -> coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.UNKNOWN_MEMBER_ID));
            pollUntil(consumer, () -> calls.size() == 3);
            assertThat(calls).containsExactly("assigned [t-0, t-1]", "lost [t-0, t-1]", "assigned [t-0, t-1]");
            assertThat(offsets()).isEmpty();
        }
    }

    @Test
    void aCommitFailsAfterMaxPollInterval() {
        fill(0, 5);
        try (Consumer<String, String> consumer =
                consumer("max.poll.interval.ms", "200", "enable.auto.commit", "false")) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 5);
            awaitExpulsion(consumer);
            // On a busy machine the member may miss the interval more than once.
            pollUntil(consumer, () -> calls.size() >= 3);
            assertThat(calls.get(1)).isEqualTo("lost [t-0, t-1]");
            pollUntil(
                    consumer,
                    () -> reason(() -> consumer.commitSync(Map.of(T0, OffsetAndMetadata.at(5)), LONG)) == null);
        }
    }

    @Test
    void aFencedMemberThrowsAtEachPoll() {
        try (Consumer<String, String> consumer = consumer("group.instance.id", "i")) {
            consumer.subscribe(List.of("t"), listener);
            pollUntil(consumer, () -> calls.size() == 1);
            onLoop(() -> coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.FENCED_INSTANCE_ID));
            for (int i = 0; i < 2; i++) {
                assertThat(catchThrowableOfType(ConsumeException.class, () -> pollUntil(consumer, () -> false))
                                .reason())
                        .isEqualTo(Reason.FENCED);
            }
            assertThat(calls).containsExactly("assigned [t-0, t-1]", "lost [t-0, t-1]");
        }
    }

    @Test
    void commitsSyncAndAsync() {
        fill(0, 5);
        try (Consumer<String, String> consumer = consumer("enable.auto.commit", "false")) {
            consumer.subscribe(List.of("t"));
            take(consumer, 5);
            consumer.commitSync(Map.of(T1, new OffsetAndMetadata(4, 2, "why")), LONG);
            assertThat(consumer.committed(Set.of(T0, T1), LONG))
                    .isEqualTo(Map.of(T1, new OffsetAndMetadata(4, 2, "why")));
            List<String> ended = new ArrayList<>();
            consumer.commitAsync((offsets, failure) -> ended.add(offsets.keySet() + " " + failure));
            assertThat(ended).as("not before a poll").isEmpty();
            pollUntil(consumer, () -> !ended.isEmpty());
            assertThat(ended.get(0)).endsWith(" null");
            assertThat(consumer.committed(Set.of(T0), LONG).get(T0))
                    .as("with the leader epoch of the last record")
                    .isEqualTo(new OffsetAndMetadata(5, 3, ""));
            onLoop(() -> coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
            consumer.commitAsync((offsets, failure) -> ended.add(String.valueOf(failure)));
            pollUntil(consumer, () -> ended.size() == 2);
            assertThat(ended.get(1)).contains("still loading its log");
        }
    }

    @Test
    void commitsAtIntervals() {
        fill(0, 5);
        try (Consumer<String, String> consumer = consumer("auto.commit.interval.ms", "50")) {
            consumer.assign(List.of(T0));
            take(consumer, 5);
            pollUntil(consumer, () -> offsets().equals(List.of("t-0=5")));
        }
    }

    @Test
    void aRebalanceIsCompletedDespiteAFailingListener() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), new RebalanceListener() {
                @Override
                public void onPartitionsAssigned(Set<TopicPartition> partitions) {
                    calls.add("assigned");
                    throw new IllegalArgumentException("mine");
                }
            });
            assertThat(catchThrowableOfType(ConsumeException.class, () -> pollUntil(consumer, () -> false)))
                    .hasRootCauseMessage("mine")
                    .extracting(ConsumeException::reason)
                    .isEqualTo(Reason.LISTENER);
            consumer.poll(SHORT);
            assertThat(consumer.assignment()).hasSize(2);
        }
    }

    @Test
    void ignoresEventsOfAnEndedSubscription() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), listener);
            pollUntil(consumer, () -> calls.size() == 1);
            consumer.unsubscribe();
            assertThat(consumer.assignment()).isEmpty();
            assertThatThrownBy(() -> consumer.poll(SHORT)).isInstanceOf(IllegalStateException.class);
            consumer.assign(List.of(T1));
            assertThatThrownBy(() -> consumer.subscribe(List.of("t"))).isInstanceOf(IllegalStateException.class);
            consumer.unsubscribe();
            consumer.subscribe(List.of("t"), listener);
            assertThatThrownBy(() -> consumer.assign(List.of(T1))).isInstanceOf(IllegalStateException.class);
            pollUntil(consumer, () -> calls.size() == 3);
            assertThat(calls.get(2)).isEqualTo("assigned [t-0, t-1]");
        }
    }

    @Test
    void aWakeupEndsAMembersPoll() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"));
            consumer.wakeup();
            assertThatThrownBy(() -> consumer.poll(LONG)).isInstanceOf(WakeupException.class);
            pollUntil(consumer, () -> consumer.assignment().size() == 2);
        }
    }

    @Test
    void aWakeupEndsACommitButNotTheLastOne() {
        fill(0, 5);
        try (Consumer<String, String> consumer = consumer("enable.auto.commit", "true")) {
            consumer.subscribe(List.of("t"));
            take(consumer, 5);
            consumer.wakeup();
            assertThatThrownBy(() -> consumer.commitSync(LONG)).isInstanceOf(WakeupException.class);
            assertThat(offsets()).isEmpty();
            consumer.wakeup();
        }
        assertThat(offsets()).contains("t-0=5");
    }

    @Test
    void closeWaitsForCommitsInFlight() {
        fill(0, 5);
        List<String> ended = new ArrayList<>();
        try (Consumer<String, String> consumer = consumer("enable.auto.commit", "false")) {
            consumer.subscribe(List.of("t"));
            take(consumer, 5);
            consumer.commitAsync((offsets, failure) -> ended.add(offsets.keySet() + " " + failure));
        }
        assertThat(ended).hasSize(1).allMatch(each -> each.endsWith(" null"));
        assertThat(offsets()).contains("t-0=5");
    }

    @Test
    void aListenerMayCommitWhileTheConsumerCloses() {
        fill(0, 5);
        List<String> ended = new ArrayList<>();
        Consumer<String, String> consumer = consumer("enable.auto.commit", "false");
        consumer.subscribe(List.of("t"), new RebalanceListener() {
            @Override
            public void onPartitionsRevoked(Set<TopicPartition> partitions) {
                consumer.commitSync(Map.of(T0, OffsetAndMetadata.at(consumer.position(T0, LONG))), LONG);
                consumer.commitAsync(
                        Map.of(T1, OffsetAndMetadata.at(7)), (offsets, failure) -> ended.add("ended " + failure));
                consumer.close();
            }
        });
        take(consumer, 5);

        consumer.close(Duration.ofMillis(Long.MAX_VALUE));

        assertThat(offsets()).containsExactly("t-0=5", "t-1=7");
        assertThat(ended).containsExactly("ended null");
        assertThatThrownBy(() -> consumer.commitSync(LONG)).hasMessage("the consumer is closed");
    }

    @Test
    void aWakeupInAListenerEndsThePoll() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), new RebalanceListener() {
                @Override
                public void onPartitionsAssigned(Set<TopicPartition> partitions) {
                    consumer.wakeup();
                    consumer.commitSync(Map.of(T0, OffsetAndMetadata.at(0)), LONG);
                }
            });
            assertThatThrownBy(() -> pollUntil(consumer, () -> false)).isInstanceOf(WakeupException.class);
            assertThat(consumer.assignment()).containsExactlyInAnyOrder(T0, T1);
            consumer.poll(SHORT);
        }
    }

    @Test
    void aFailingCallbackDoesNotPreventClose() {
        AtomicBoolean closed = new AtomicBoolean();
        Consumer<String, String> consumer = consumer(() -> closed.set(true), "enable.auto.commit", "false");
        fill(0, 5);
        consumer.subscribe(List.of("t"), listener);
        take(consumer, 5);
        consumer.commitAsync((offsets, failure) -> {
            throw new IllegalStateException("no");
        });

        assertThatThrownBy(consumer::close).hasMessage("no");

        assertThat(closed).isTrue();
        assertThat(calls).as("it has left the group").anyMatch(each -> each.startsWith("revoked"));
    }

    /** Waits, without polling, until the consumer's loop knows that the member is out of the group. */
    private static void awaitExpulsion(Consumer<String, String> consumer) {
        Awaitility.await()
                .atMost(LONG)
                .until(() -> reason(() -> consumer.commitSync(Map.of(T0, OffsetAndMetadata.at(0)), LONG))
                        == Reason.NOT_A_MEMBER);
    }

    private static @Nullable Reason reason(Runnable call) {
        try {
            call.run();
            return null;
        } catch (ConsumeException e) {
            return e.reason();
        }
    }

    @Test
    void aNewSubscriptionReplacesARefusedOne() {
        onLoop(() -> coordinator.refuse(ApiKey.JOIN_GROUP, ErrorCode.GROUP_AUTHORIZATION_FAILED));
        try (Consumer<String, String> consumer = consumer("enable.auto.commit", "false")) {
            consumer.subscribe(List.of("t"), listener);
            awaitExpulsion(consumer);
            consumer.poll(Duration.ZERO);
            awaitExpulsion(consumer);
            consumer.subscribe(List.of("t"), listener);
            pollUntil(consumer, () -> calls.size() == 1);
            assertThat(calls).containsExactly("assigned [t-0, t-1]");
        }
    }

    @Test
    void partitionsLostBeforeAnUnsubscribeAreNotRevoked() {
        try (Consumer<String, String> consumer = consumer("enable.auto.commit", "false")) {
            consumer.subscribe(List.of("t"), listener);
            pollUntil(consumer, () -> calls.size() == 1);
            onLoop(() -> coordinator.refuse(ApiKey.HEARTBEAT, ErrorCode.UNKNOWN_MEMBER_ID));
            awaitExpulsion(consumer);
            consumer.unsubscribe();
            assertThat(calls).containsExactly("assigned [t-0, t-1]", "lost [t-0, t-1]");
        }
    }

    @Test
    void partitionsFoundLostByTheLastCommitAreNotRevoked() {
        fill(0, 5);
        Consumer<String, String> consumer = consumer();
        consumer.subscribe(List.of("t"), listener);
        take(consumer, 5);
        onLoop(() -> coordinator.refuse(ApiKey.OFFSET_COMMIT, ErrorCode.UNKNOWN_MEMBER_ID));
        consumer.close();
        assertThat(calls).containsExactly("assigned [t-0, t-1]", "lost [t-0, t-1]");
    }

    @Test
    void aListenerMayUnsubscribe() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(List.of("t"), new RebalanceListener() {
                @Override
                public void onPartitionsRevoked(Set<TopicPartition> partitions) {
                    calls.add("revoked");
                    consumer.unsubscribe();
                }
            });
            pollUntil(consumer, () -> consumer.assignment().size() == 2);
            consumer.unsubscribe();
            assertThat(calls).containsExactly("revoked");
            assertThat(consumer.assignment()).isEmpty();
        }
    }

    @Test
    void aPollReportsADeniedTopicAndTheOthersAreAssigned() {
        try (Consumer<String, String> consumer = consumer()) {
            consumer.subscribe(Set.of("t", "denied"), listener);
            assertThatThrownBy(() -> consumer.poll(LONG)).hasMessage("denied: not authorised for this topic");
            while (calls.isEmpty()) {
                assertThat(consumer.poll(SHORT)).isEmpty();
            }
            assertThat(calls).containsExactly("assigned [t-0, t-1]");
        }
    }

    private FakeHeartbeats assigningBoth() {
        FakeHeartbeats heartbeats = new FakeHeartbeats(cluster.brokers.values());
        heartbeats.intervalMs = 10;
        heartbeats.assign(FakeCluster.TOPIC_ID, 0, 1);
        fill(0, 3);
        fill(1, 4);
        return heartbeats;
    }

    @Test
    void commitsBeforeTheCoordinatorTakesAPartitionAndKeepsTheOther() {
        FakeHeartbeats heartbeats = assigningBoth();
        try (Consumer<String, String> consumer = consumer("group.protocol", "consumer")) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 7);
            onLoop(() -> heartbeats.assign(FakeCluster.TOPIC_ID, 0));
            List<Integer> owned = new ArrayList<>();
            pollUntil(consumer, () -> {
                owned.clear();
                onLoop(() -> owned.addAll(heartbeats.owned()));
                return owned.equals(List.of(0));
            });
            assertThat(calls).endsWith("revoked [t-1] with [t-0=3, t-1=4]", "assigned []");
            assertThat(consumer.assignment()).containsExactly(T0);
            assertThat(consumer.groupMetadata().generationId()).isEqualTo(6);
        }
    }

    @Test
    void readsWhatStaysWhileTheCommitBeforeARevocationHangsAndStopsAtALoss() {
        FakeHeartbeats heartbeats = assigningBoth();
        try (Consumer<String, String> consumer = consumer("group.protocol", "consumer")) {
            consumer.subscribe(List.of("t"), listener);
            take(consumer, 7);
            ErrorCode[] forLong = new ErrorCode[100_000];
            Arrays.fill(forLong, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
            onLoop(() -> {
                coordinator.refuse(ApiKey.OFFSET_COMMIT, forLong);
                heartbeats.assign(FakeCluster.TOPIC_ID, 0);
            });
            boolean[] committing = new boolean[1];
            pollUntil(consumer, () -> {
                onLoop(() -> committing[0] = cluster.brokers.values().stream()
                        .anyMatch(
                                broker -> !broker.received(ApiKey.OFFSET_COMMIT).isEmpty()));
                return committing[0];
            });
            onLoop(() -> {
                fill(1, 5);
                fill(0, 2);
            });
            take(consumer, 2);
            assertThat(consumer.position(T1, LONG)).isEqualTo(4);
            assertThat(calls).endsWith("assigned [t-0, t-1]");

            onLoop(() -> heartbeats.refusals.addAll(
                    List.of(ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.GROUP_MAX_SIZE_REACHED)));
            assertThatThrownBy(() -> pollUntil(consumer, () -> false)).hasMessageContaining("the group is full");
            assertThat(calls).endsWith("assigned [t-0, t-1]", "lost [t-0, t-1]");
        }
    }

    @Test
    void usesTheClassicProtocolIfTheBrokerLacksTheOther() {
        onLoop(() -> fill(0, 2));
        try (Consumer<String, String> consumer = consumer("group.protocol", "consumer")) {
            consumer.subscribe(List.of("t"));
            pollUntil(consumer, () -> consumer.assignment().size() == 2);
            consumer.commitSync(LONG);
            assertThat(consumer.groupMetadata().generationId()).isPositive();
        }
    }

    @Test
    void saysWhatToDoIfTheBrokerLacksTheConsumerProtocolAndTheSettingsDoNotSuitClassic() {
        try (Consumer<String, String> consumer =
                consumer("group.protocol", "consumer", "heartbeat.interval.ms", "60000")) {
            consumer.subscribe(List.of("t"));
            assertThatThrownBy(() -> consumer.poll(LONG))
                    .isInstanceOf(ConsumeException.class)
                    .hasMessageContainingAll("group.protocol=classic", "group.version");
        }
    }
}
