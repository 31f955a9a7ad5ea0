package io.moldau.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.group.FakeCoordinator;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeResponse;
import io.moldau.protocol.message.ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.moldau.protocol.message.ShareFetchResponse.PartitionData;
import io.moldau.protocol.message.ShareFetchResponse.ShareFetchableTopicResponse;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse.TopicPartitions;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.netty.NettyTransport;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A share consumer as its user sees it, and the acknowledgements that scripted brokers get from it. */
@ExtendWith(LeakGuard.class)
@Timeout(300)
class ShareConsumerTest {
    private static final Duration LONG = Duration.ofMinutes(4);
    private static final TopicPartition T0 = new TopicPartition("t", 0);
    private static final List<String> TYPES = List.of("gap", "accept", "release", "reject", "renew");
    private static final String MODE = "share.acknowledgement.mode";

    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private final NettyLoopGroup loops = new NettyLoopGroup("test", 1, (where, cause) -> faults.add(cause));
    private final BackgroundThreads background = new BackgroundThreads("dns", 1, 10);
    private final NettyTransport transport = new NettyTransport(loops, background);
    private final FakeCluster cluster = new FakeCluster(transport, 1);

    /** Each builds the answer to one fetch, on the loop. */
    private final Queue<Supplier<PartitionData>> answers = new ConcurrentLinkedQueue<>();

    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final List<String> ends = new CopyOnWriteArrayList<>();
    private volatile ErrorCode sessionError = ErrorCode.NONE;
    private volatile ErrorCode acknowledgeError = ErrorCode.NONE;
    private volatile int lockMs = Integer.MAX_VALUE;

    ShareConsumerTest() {
        var unused = new FakeCoordinator(cluster.brokers.values());
    }

    @AfterEach
    void close() {
        cluster.brokers.values().forEach(FakeBroker::stop);
        background.close();
        loops.close();
        assertThat(faults).isEmpty();
    }

    @Test
    void aCommitAcceptsThePollAndClosingReleasesTheRest() {
        deliver(List.of(range(0, 4, 2)), Batches.batch(0, 5));
        try (var consumer = member("max.poll.records", "2")) {
            assertThat(consumer.poll(LONG))
                    .map(record -> record.value() + " " + record.deliveryCount())
                    .containsExactly("v0 2", "v1 2");
            assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.NONE));
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(2L, 3L);
        }

        assertThat(acknowledged).containsExactly("accept 0-1", "release 2-4");
        assertThat(ends).containsExactlyInAnyOrder("session", "membership");
    }

    @Test
    void returnsOnlyAcquiredRecordsAndAcknowledgesOffsetsWithoutOneAsGaps() {
        deliver(
                List.of(range(1, 1, 3), range(3, 1_000_000_000_002L, 1)),
                Batches.batch(0, 4),
                Batches.abortMarker(4, 7),
                Batches.batch(1_000_000_000_000L, 1));
        try (var consumer = member()) {
            assertThat(consumer.poll(LONG))
                    .map(record -> record.offset() + " " + record.deliveryCount())
                    .containsExactly("1 3", "3 1", "1000000000000 1");
            assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.NONE));
        }

        assertThat(acknowledged)
                .containsExactlyInAnyOrder(
                        "accept 1-1",
                        "accept 3-3",
                        "gap 4-999999999999",
                        "accept 1000000000000-1000000000000",
                        "gap 1000000000001-1000000000002");
    }

    @Test
    void eachRecordNeedsAnExplicitAcknowledgementAndARenewedOneStays() {
        deliver(List.of(range(0, 3, 1)), Batches.batch(0, 4));
        deliver(List.of(range(4, 4, 1)), Batches.batch(4, 1));
        try (var consumer = member(MODE, "explicit")) {
            var records = consumer.poll(LONG);
            consumer.acknowledge(records.get(2), AcknowledgeType.REJECT);
            consumer.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
            consumer.acknowledge(records.get(1), AcknowledgeType.RELEASE);
            assertThatThrownBy(() -> consumer.poll(LONG)).hasMessageContaining("not acknowledged, such as t-0@3");
            assertThatThrownBy(() -> consumer.acknowledge(records.get(0), AcknowledgeType.REJECT))
                    .isInstanceOf(IllegalStateException.class);
            consumer.acknowledge(records.get(3), AcknowledgeType.RENEW);
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(4L);
            consumer.acknowledge(records.get(3), AcknowledgeType.ACCEPT);
        }

        assertThat(acknowledged)
                .containsExactly("accept 0-0", "release 1-1", "reject 2-2", "renew 3-3", "accept 3-3", "release 4-4");
    }

    @Test
    void aFailedAcknowledgementIsReportedAndNotRepeated() {
        deliver(List.of(range(0, 1, 1)), Batches.batch(0, 2));
        acknowledgeError = ErrorCode.INVALID_RECORD_STATE;
        List<String> results = new ArrayList<>();
        try (var consumer = member()) {
            consumer.onAcknowledged(
                    (partition, offsets, error) -> results.add(partition + " " + offsets + " " + error));
            assertThat(consumer.poll(LONG)).hasSize(2);
            assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.INVALID_RECORD_STATE));
            assertThat(consumer.commitSync(LONG)).isEmpty();
        }

        assertThat(results).containsExactly("t-0 [0, 1] INVALID_RECORD_STATE");
        assertThat(acknowledged).containsExactly("accept 0-1");
    }

    @Test
    void theRecordsOfALostSessionAreNeitherReturnedNorAcknowledged() {
        deliver(List.of(range(0, 2, 1)), Batches.batch(0, 3));
        try (var consumer = member(MODE, "explicit", "max.poll.records", "2")) {
            var records = consumer.poll(LONG);
            sessionError = ErrorCode.SHARE_SESSION_NOT_FOUND;
            for (var record : records) {
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
                assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.SHARE_SESSION_NOT_FOUND));
                sessionError = ErrorCode.NONE;
            }
            deliver(List.of(range(0, 0, 2)), Batches.batch(0, 3));

            assertThat(consumer.poll(LONG)).map(ShareRecord::toString).containsExactly("t-0@0, delivery 2");
            assertThat(acknowledged).containsExactly("accept 0-0");
        }
    }

    @Test
    void aRecordWhoseLockHasEndedIsNotReturned() {
        lockMs = 0;
        deliver(List.of(range(0, 0, 1)), Batches.batch(0, 1));
        answers.add(() -> {
            lockMs = Integer.MAX_VALUE;
            return data(List.of(range(1, 1, 1)), Batches.batch(1, 1));
        });
        try (var consumer = member()) {
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(1L);
        }
    }

    @Test
    void followsTheLeader() {
        answers.add(() -> {
            cluster.log(0).leader = 2;
            cluster.log(0).epoch++;
            return data(List.of(range(0, 0, 1)), Batches.batch(0, 1));
        });
        deliver(List.of(range(1, 1, 1)), Batches.batch(1, 1));
        try (var consumer = member()) {
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(0L);
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(1L);
            assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.NOT_LEADER_OR_FOLLOWER));
        }

        assertThat(ends).containsExactlyInAnyOrder("session", "session", "membership");
    }

    @Test
    void whatCannotBeReadIsReleasedAndTheRestReturned() {
        deliver(
                List.of(range(0, 5, 1)),
                Batches.batch(0, 3),
                Batches.damaged(Batches.batch(3, 2)),
                Batches.batch(5, 1));
        offerShareGroups();
        Deserializer<String> picky = (topic, bytes) -> {
            String text = UTF_8.decode(Objects.requireNonNull(bytes)).toString();
            if (text.equals("v1")) {
                throw new IllegalArgumentException(text);
            }
            return text;
        };
        try (var consumer = consumer(picky)) {
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(0L);
            assertFails(consumer, Reason.DESERIALIZATION, "offset 1");
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(2L);
            assertFails(consumer, Reason.CORRUPT, "offset 3");
            assertThat(consumer.poll(LONG)).map(ShareRecord::offset).containsExactly(5L);
        }

        assertThat(acknowledged)
                .containsExactlyInAnyOrder("accept 0-0", "release 1-1", "accept 2-2", "release 3-4", "release 5-5");
    }

    @Test
    void aRecordWhoseDeserializerThrowsAnErrorIsNoGap() {
        deliver(List.of(range(0, 2, 1)), Batches.batch(0, 3));
        deliver(List.of(range(3, 3, 1)), Batches.batch(3, 1));
        offerShareGroups();
        var failed = new AtomicBoolean();
        Deserializer<String> failsOnce = (topic, bytes) -> {
            String text = UTF_8.decode(Objects.requireNonNull(bytes)).toString();
            if (text.equals("v1") && !failed.getAndSet(true)) {
                throw new StackOverflowError();
            }
            return text;
        };
        try (var consumer = consumer(failsOnce)) {
            assertThatThrownBy(() -> consumer.poll(LONG)).isInstanceOf(StackOverflowError.class);
            var records = consumer.poll(LONG);
            assertThat(consumer.commitSync(LONG)).containsExactly(entry(T0, ErrorCode.NONE));
            assertThat(acknowledged).containsExactly("release 0-2", "accept 3-3");
            assertThat(records).map(ShareRecord::offset).containsExactly(3L);
        }
    }

    @Test
    void aNewSubscriptionReturnsNoRecordThatTheEndOfTheLastOneReleases() {
        var received = new Semaphore(0);
        var polled = new Semaphore(0);
        answers.add(() -> {
            // Holds the loop when it has passed the response on, so that the session is still open at the next poll.
            var unused = loops.loops().get(0).schedule(100, () -> {
                received.release();
                polled.acquireUninterruptibly();
            });
            return data(List.of(range(0, 0, 1)), Batches.batch(0, 1));
        });
        try (var consumer = member()) {
            try {
                assertThat(consumer.poll(Duration.ZERO)).isEmpty();
                received.acquireUninterruptibly();
                consumer.unsubscribe();
                consumer.subscribe(List.of("t"));
                assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            } finally {
                polled.release();
            }
            deliver(List.of(range(0, 0, 2)), Batches.batch(0, 1));
            assertThat(consumer.poll(LONG)).map(ShareRecord::toString).containsExactly("t-0@0, delivery 2");
        }
    }

    @Test
    void eachPollSaysThatTheClusterHasNoShareGroups() {
        try (var consumer = consumer(Deserializers.string())) {
            assertFails(consumer, Reason.REFUSED, "share.version");
            assertFails(consumer, Reason.REFUSED, "share.version");
        }
    }

    @Test
    void refusesTheKeysOfOtherConsumers() {
        assertThatThrownBy(() -> ShareConsumerConfig.of(Map.of("auto.offset.reset", "earliest")))
                .hasMessageContainingAll("set share.auto.offset.reset of the group", "group.id");
    }

    private static void assertFails(ShareConsumer<?, ?> consumer, Reason reason, String words) {
        assertThatThrownBy(() -> consumer.poll(LONG))
                .hasMessageContaining(words)
                .isInstanceOfSatisfying(
                        ConsumeException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    private ShareConsumer<String, String> member(String... pairs) {
        offerShareGroups();
        return consumer(Deserializers.string(), pairs);
    }

    private ShareConsumer<String, String> consumer(Deserializer<String> values, String... pairs) {
        Map<String, String> properties = new HashMap<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "g", "retry.backoff.ms", "1"));
        for (int i = 0; i < pairs.length; i += 2) {
            properties.put(pairs[i], pairs[i + 1]);
        }
        ShareConsumer<String, String> consumer = ShareConsumers.on(
                new ClientRuntime(loops.loops().get(0), SystemClock.INSTANCE, transport, new Random(1), () -> {}),
                ShareConsumerConfig.of(properties),
                Deserializers.string(),
                values);
        consumer.subscribe(List.of("t"));
        return consumer;
    }

    private static AcquiredRecords range(long first, long last, int deliveryCount) {
        return new AcquiredRecords(first, last, (short) deliveryCount);
    }

    private void deliver(List<AcquiredRecords> ranges, ByteBuffer... batches) {
        answers.add(() -> data(ranges, batches));
    }

    private static PartitionData data(List<AcquiredRecords> ranges, ByteBuffer... batches) {
        return row().records(new MemoryRecords(Unpooled.copiedBuffer(batches)))
                .acquiredRecords(ranges)
                .build();
    }

    private static PartitionData.Builder row() {
        return PartitionData.builder()
                .records(new MemoryRecords(Unpooled.EMPTY_BUFFER))
                .currentLeader(new ShareFetchResponse.LeaderIdAndEpoch(-1, -1));
    }

    private void offerShareGroups() {
        cluster.brokers.forEach((id, broker) -> broker.on(
                        ApiKey.SHARE_GROUP_HEARTBEAT,
                        (request, header) -> heartbeat((ShareGroupHeartbeatRequest) request))
                .on(ApiKey.SHARE_FETCH, (request, header) -> fetch(id, (ShareFetchRequest) request))
                .on(ApiKey.SHARE_ACKNOWLEDGE, (request, header) -> acknowledge((ShareAcknowledgeRequest) request)));
    }

    private ApiMessage heartbeat(ShareGroupHeartbeatRequest request) {
        if (request.memberEpoch() < 0) {
            ends.add("membership");
        }
        return ShareGroupHeartbeatResponse.builder()
                .memberEpoch(1)
                .heartbeatIntervalMs(5_000)
                .assignment(new ShareGroupHeartbeatResponse.Assignment(
                        List.of(new TopicPartitions(FakeCluster.TOPIC_ID, List.of(0)))))
                .build();
    }

    private ApiMessage fetch(int broker, ShareFetchRequest request) {
        request.topics()
                .forEach(topic -> topic.partitions()
                        .get(0)
                        .acknowledgementBatches()
                        .forEach(run -> note(run.acknowledgeTypes(), run.firstOffset(), run.lastOffset())));
        short moved = ErrorCode.NOT_LEADER_OR_FOLLOWER.code();
        Supplier<PartitionData> answer = broker == cluster.log(0).leader
                ? Objects.requireNonNullElse(answers.poll(), () -> data(List.of()))
                : () -> row().errorCode(moved).acknowledgeErrorCode(moved).build();
        return ShareFetchResponse.builder()
                .responses(List.of(new ShareFetchableTopicResponse(FakeCluster.TOPIC_ID, List.of(answer.get()))))
                .acquisitionLockTimeoutMs(lockMs)
                .build();
    }

    private ApiMessage acknowledge(ShareAcknowledgeRequest request) {
        request.topics()
                .forEach(topic -> topic.partitions()
                        .get(0)
                        .acknowledgementBatches()
                        .forEach(run -> note(run.acknowledgeTypes(), run.firstOffset(), run.lastOffset())));
        if (request.shareSessionEpoch() < 0) {
            ends.add("session");
        }
        var row = new ShareAcknowledgeResponse.PartitionData(
                0, acknowledgeError.code(), null, new ShareAcknowledgeResponse.LeaderIdAndEpoch(-1, -1));
        return ShareAcknowledgeResponse.builder()
                .errorCode(sessionError.code())
                .responses(List.of(new ShareAcknowledgeTopicResponse(FakeCluster.TOPIC_ID, List.of(row))))
                .build();
    }

    private void note(List<Byte> types, long first, long last) {
        acknowledged.add(TYPES.get(types.get(0)) + " " + first + "-" + last);
    }
}
