package io.moldau.broker.api.fetch;

import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;
import io.moldau.sim.disk.SimDisk.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Fetches from two partitions on two loops, whose records are old and not in the page cache. */
class ColdReadsTest {
    private static final int MANY = 1 << 20;
    private static final int BATCHES = 50;
    private static final FetchLimits AT_ONCE = new FetchLimits(0, 1, MANY);

    private final PartitionFixture fixture = new PartitionFixture(2).with("index.interval.bytes", 1_000);
    private final List<List<ReadResult>> replies = new ArrayList<>();
    private final List<Runnable> loads = new ArrayList<>();
    private final List<String> waitsOfLoops = new ArrayList<>();
    private final List<String> waitsOfOthers = new ArrayList<>();

    /** Keeps all work until {@link #finishLoads}. */
    private final Background slowDisk = new Background() {
        @Override
        public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
            loads.add(() -> fixture.scheduler.background().run(work, replyTo, done));
        }
    };

    ColdReadsTest() {
        for (TopicPartition id : List.of(ZERO, ONE)) {
            fixture.lead(id);
            for (int i = 0; i < BATCHES; i++) {
                append(id);
            }
        }
        fixture.scheduler.advance(61_000);
        fixture.disk.evict("topic", path -> (fixture.scheduler.isOnALoop() ? waitsOfLoops : waitsOfOthers).add(path));
    }

    private void append(TopicPartition id) {
        assertThat(fixture.append(
                        id, Batches.ofSize(500, fixture.scheduler.clock().wallMs()), 1, 0))
                .hasSize(1);
        fixture.scheduler.runReady();
    }

    private void fetch(long fromZero, long fromOne, FetchLimits limits) {
        List<FetchTarget> targets = List.of(target(ZERO, fromZero), target(ONE, fromOne));
        var session = new FetchSession(FetchSessionEpoch.NO_SESSION, Principal.ANONYMOUS, false, false, targets, 0);
        var operation = new FetchOperation(
                fixture.controllerLoop,
                session,
                Reader.CONSUMER,
                limits,
                RequestQuotas.NONE,
                slowDisk,
                all -> replies.add(targets.stream().map(all::get).toList()));
        fixture.controllerLoop.execute(() -> operation.start(fixture.partitions(), id -> null, Access.UNRESTRICTED));
        fixture.scheduler.runReady();
    }

    private static FetchTarget target(TopicPartition id, long offset) {
        return new FetchTarget(FetchTarget.Key.named(id.topic(), id.partition())).at(-1, offset, -1, -1, MANY);
    }

    private void finishLoads() {
        assertThat(replies).isEmpty();
        assertThat(loads).hasSize(1);
        loads.remove(0).run();
        fixture.scheduler.runReady();
    }

    private List<ReadResult> reply() {
        assertThat(loads).isEmpty();
        assertThat(replies).hasSize(1);
        return replies.remove(0);
    }

    @Test
    void aFetchThatMayNotWaitStillGetsItsRecords() {
        fetch(10, 40, AT_ONCE);
        finishLoads();

        assertThat(reply())
                .allMatch(ReadResult::hasRecords)
                .extracting(result -> result.slice().baseOffset())
                .containsExactly(10L, 40L);
        assertThat(waitsOfLoops).isEmpty();
        assertThat(waitsOfOthers).isNotEmpty();
    }

    @Test
    void currentReadersNeedNoThreadAndPassAFetchThatWaitsForTheDisk() {
        fetch(0, 0, AT_ONCE);
        Runnable slow = loads.remove(0);
        append(ZERO);

        fetch(BATCHES, BATCHES, AT_ONCE);
        assertThat(reply()).extracting(ReadResult::hasRecords).containsExactly(true, false);

        loads.add(slow);
        finishLoads();
        assertThat(reply()).allMatch(ReadResult::hasRecords);
    }

    @Test
    void aPartitionWithoutRoomIsNotRead() {
        fetch(0, 0, new FetchLimits(0, 1, 3_000));
        finishLoads();

        assertThat(reply()).extracting(ReadResult::isWithheld).containsExactly(false, true);
        assertThat(waitsOfLoops).isEmpty();
        assertThat(waitsOfOthers).allMatch(path -> path.startsWith("topic-0/"));
    }

    @Test
    void theNextFetchesFindTheirRecordsLoadedForAWhile() {
        FetchLimits twoBatches = new FetchLimits(0, 1, 1_000);
        fetch(0, BATCHES, twoBatches);
        finishLoads();
        reply();

        for (int offset = 2; offset <= 30; offset += 2) {
            fetch(offset, BATCHES, twoBatches);
            assertThat(reply().get(0).slice().baseOffset()).isEqualTo(offset);
        }
        assertThat(waitsOfLoops).isEmpty();

        fetch(BATCHES - 2, BATCHES, twoBatches);
        finishLoads();
        reply();
        fixture.scheduler.advance(5_000);
        fetch(2, BATCHES, twoBatches);
        finishLoads();
        assertThat(waitsOfLoops).isEmpty();
    }

    @Test
    void aFetchThatWaitsForMoreLoadsOnce() {
        fetch(0, 0, new FetchLimits(500, MANY, MANY));
        finishLoads();
        append(ZERO);
        fixture.scheduler.advance(500);

        assertThat(reply()).allMatch(ReadResult::hasRecords);
    }

    @Test
    void aPartitionThatIsDeletedMeanwhileFailsAlone() {
        fetch(0, 0, AT_ONCE);
        assertThat(fixture.stop(ZERO, 1, true)).isEqualTo(ErrorCode.NONE);
        finishLoads();

        List<ReadResult> results = reply();
        assertThat(results.get(0).isError()).isTrue();
        assertThat(results.get(1).hasRecords()).isTrue();
        assertThat(waitsOfLoops).isEmpty();
    }

    @Test
    void theReadReportsAFailureOfTheDisk() {
        fixture.disk.fail(Operation.READ, "topic-0");
        fetch(0, BATCHES, AT_ONCE);
        finishLoads();

        assertThat(reply().get(0).error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
    }
}
