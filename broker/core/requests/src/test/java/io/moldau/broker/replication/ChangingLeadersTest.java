package io.moldau.broker.replication;

import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.partition.FakeController.Asked;
import io.moldau.broker.partition.IsrChanges.IsrProposal;
import io.moldau.broker.partition.IsrChanges.IsrResult;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A partition on three brokers whose leader changes at random, while producers write, brokers lose their connections,
 * and the controller's requests reach each broker at a different time. In the end every record acknowledged with
 * acks=all is in the log exactly once, and all replicas are identical.
 */
class ChangingLeadersTest {

    private static final List<Integer> REPLICAS = List.of(1, 2, 3);
    private static final int STEPS = 200;
    private static final int ALL = -1;
    private static final int TIMEOUT_MS = 5_000;

    /** The partition's state at the controller. */
    private record State(int epoch, int version, int leader, List<Integer> isr) {}

    private final TestCluster cluster = new TestCluster(1, 2, 3);

    /** The offset in each record's produce response, by the record's mark. */
    private final Map<Long, Long> acknowledged = new TreeMap<>();

    /** The last high watermark of each broker, which must not decrease. */
    private final Map<Integer, Long> highWatermarks = new HashMap<>();

    private State state = new State(0, 0, 1, REPLICAS);
    private long nextMark = 1;

    static List<Long> seeds() {
        return LongStream.concat(LongStream.of(TestSeed.get()), LongStream.rangeClosed(2, 20))
                .boxed()
                .toList();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noAcknowledgedRecordIsLost(long seed) {
        Random random = new Random(seed);
        REPLICAS.forEach(this::sendLeaderAndIsr);
        for (int i = 0; i < STEPS; i++) {
            step(random);
            cluster.scheduler.advance(random.nextInt(4) == 0 ? random.nextInt(2_000) : random.nextInt(20));
            checkHighWatermarks();
        }
        settle();
        check();
    }

    private void step(Random random) {
        int broker = 1 + random.nextInt(3);
        switch (random.nextInt(12)) {
            case 0 -> cluster.cutOff(broker);
            case 1, 2 -> cluster.reconnect(broker);
            case 3 -> elect(random);
            case 4, 5 -> sendLeaderAndIsr(broker);
            case 6 -> answerIsrRequests();
            default -> append(broker, random.nextInt(4) == 0 ? 1 : ALL);
        }
    }

    /** Elects a leader from the ISR, and sometimes removes a replica from the ISR. */
    private void elect(Random random) {
        List<Integer> isr = new ArrayList<>(state.isr());
        if (isr.size() > 1 && random.nextBoolean()) {
            isr.remove(random.nextInt(isr.size()));
        }
        state = new State(
                state.epoch() + 1, state.version() + 1, isr.get(random.nextInt(isr.size())), List.copyOf(isr));
    }

    private void sendLeaderAndIsr(int broker) {
        cluster.broker(broker)
                .follow(ZERO, TOPIC_ID, state.epoch(), state.version(), state.leader(), state.isr(), REPLICAS);
    }

    /** Answers the ISR requests of all brokers, former leaders included. */
    private void answerIsrRequests() {
        for (int id : REPLICAS) {
            PartitionFixture broker = cluster.broker(id);
            for (Asked asked : broker.controller.takeAll()) {
                IsrResult answer = decide(id, asked.proposal());
                broker.controllerLoop.call(() -> asked.answered().accept(answer));
            }
        }
    }

    private IsrResult decide(int proposer, IsrProposal proposal) {
        if (proposal.leaderEpoch() < state.epoch()) {
            return IsrResult.refused(ErrorCode.FENCED_LEADER_EPOCH);
        }
        if (proposal.partitionEpoch() < state.version()) {
            return IsrResult.refused(ErrorCode.INVALID_UPDATE_VERSION);
        }
        state = new State(state.epoch(), state.version() + 1, proposer, proposal.isr());
        return new IsrResult(ErrorCode.NONE, proposer, state.epoch(), state.isr(), state.version());
    }

    private void append(int broker, int acks) {
        if (!hosts(broker) || !(cluster.on(broker, ZERO).role() instanceof Role.Leader)) {
            return;
        }
        long mark = nextMark++;
        cluster.broker(broker).on(ZERO, shard -> {
            ByteBuffer batch = PartitionFixture.bytes(Batches.of(1, mark));
            shard.require(ZERO).appends().append(batch, (short) acks, TIMEOUT_MS, reply -> {
                if (acks == ALL && reply.error() == ErrorCode.NONE) {
                    acknowledged.put(mark, reply.baseOffset());
                }
            });
            return true;
        });
    }

    private boolean hosts(int broker) {
        return cluster.broker(broker).on(ZERO, shard -> shard.find(ZERO) != null);
    }

    private void checkHighWatermarks() {
        for (int broker : REPLICAS) {
            if (hosts(broker)) {
                long highWatermark = cluster.on(broker, ZERO).highWatermark();
                assertThat(highWatermark)
                        .as("high watermark of broker %d", broker)
                        .isGreaterThanOrEqualTo(highWatermarks.getOrDefault(broker, 0L));
                highWatermarks.put(broker, highWatermark);
            }
        }
    }

    private void settle() {
        REPLICAS.forEach(cluster::reconnect);
        state = new State(state.epoch() + 1, state.version() + 1, state.isr().get(0), state.isr());
        REPLICAS.forEach(this::sendLeaderAndIsr);
        for (int i = 0; i < 10; i++) {
            cluster.scheduler.advance(1_000);
            answerIsrRequests();
        }
    }

    private void check() {
        Map<Long, Long> survived = new TreeMap<>();
        RecordBatches batches = new RecordBatches(cluster.bytes(state.leader(), ZERO));
        while (batches.next()) {
            Long before =
                    survived.put(batches.batch().maxTimestamp(), batches.batch().baseOffset());
            assertThat(before)
                    .as("record %d twice", batches.batch().maxTimestamp())
                    .isNull();
        }
        assertThat(survived).containsAllEntriesOf(acknowledged);
        assertThat(state.isr()).containsExactlyInAnyOrderElementsOf(REPLICAS);
        for (int broker : REPLICAS) {
            assertThat(cluster.bytes(broker, ZERO))
                    .as("log of %d", broker)
                    .isEqualTo(cluster.bytes(state.leader(), ZERO));
            assertThat(epochs(broker)).as("epochs of %d", broker).isEqualTo(epochs(state.leader()));
            assertThat(cluster.on(broker, ZERO).highWatermark()).isEqualTo(cluster.end(state.leader(), ZERO));
        }
    }

    /** The leader epochs with records: followers do not know an epoch before its first record. */
    private List<EpochStart> epochs(int broker) {
        return cluster.log(broker, ZERO).epochs().entries().stream()
                .filter(epoch -> epoch.startOffset() < cluster.end(broker, ZERO))
                .toList();
    }
}
