package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.JobState;
import io.moldau.broker.jobs.JobStatus;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.AlterClientQuotasResponse;
import io.moldau.protocol.message.CancelJobRequest;
import io.moldau.protocol.message.CancelJobResponse;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.ScanOption;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.client.SimOperator;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scans and other jobs on three simulated brokers. */
@ExtendWith(QuietLog.class)
class JobStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int LIMIT_MS = 60_000;

    private World world;
    private ScanningClient client;

    @BeforeEach
    void startCluster() {
        start(1);
    }

    private void start(long seed) {
        world = new World(seed);
        world.timeline().afterEachEvent(() -> {}); // the stories delete and damage records
        world.addBrokers(3, Map.of("log.segment.bytes", "1024"));
        client = new ScanningClient(world);
    }

    /** Writes some dozen segments, and returns all offsets. */
    private List<Long> fill(int replicas) {
        operate(operator -> operator.createTopic(TOPIC, 1, replicas, Map.of()));
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() > 150, LIMIT_MS, "records");
        writer.finish();
        world.runFor(2_000);
        return LongStream.range(0, writer.acknowledgedEnd(0)).boxed().toList();
    }

    private void operate(Consumer<SimOperator> request) {
        world.runFor(1_000);
        request.accept(world.operator());
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        world.runFor(1_000);
    }

    private JobStatus lastJob(int broker, JobKind kind) {
        List<JobStatus> jobs = new ArrayList<>();
        Objects.requireNonNull(world.broker(broker).broker()).jobs().describe(jobs::addAll);
        world.runUntil(() -> !jobs.isEmpty(), LIMIT_MS, "the jobs");
        return jobs.stream()
                .filter(job -> job.kind() == kind)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private List<JobStatus.AttemptStatus> attempts() {
        return lastJob(1, JobKind.SCAN).tasks().stream()
                .flatMap(task -> task.attempts().stream())
                .toList();
    }

    private int leader() {
        return Objects.requireNonNull(
                        Objects.requireNonNull(world.broker(1).broker()).image().partition(TOPIC, 0))
                .leader();
    }

    @Test
    void allReplicasShareTheWorkUnlessTheTopicIsCompacted() {
        List<Long> all = fill(3);
        client.start(TOPIC);
        assertThat(client.offsets()).isEqualTo(all);
        assertThat(attempts()).extracting(JobStatus.AttemptStatus::brokerId).containsOnly(1, 2, 3);

        operate(operator -> operator.configure(TOPIC, "cleanup.policy", "compact"));
        client.start(TOPIC);
        assertThat(client.offsets()).isEqualTo(all);
        assertThat(attempts()).extracting(JobStatus.AttemptStatus::brokerId).containsOnly(leader());
    }

    @Test
    void abortedAndOpenTransactionsStayHidden() {
        operate(operator -> operator.createTopic(TOPIC, 1, Map.of()));
        SimTransactions producer = world.transactions(TOPIC, 1);
        world.runUntil(
                () -> producer.count() == 20 && world.endOffset(TOPIC, 0) == 41,
                LIMIT_MS,
                "the record of an open transaction");
        producer.finish();
        world.runFor(1_000);
        client.start(TOPIC);
        client.finish();
        assertThat(client.matches)
                .extracting(record -> Integer.valueOf(
                        UTF_8.decode(Objects.requireNonNull(record.value())).toString()))
                .isEqualTo(IntStream.range(0, 20)
                        .filter(CommittedTransactions::isCommitted)
                        .boxed()
                        .toList());
    }

    @Test
    void speculationOvertakesAPausedBrokerAndWithoutItTheScanWaitsForTheFailover() {
        List<Long> all = fill(3);
        client.start(TOPIC);
        world.broker(3).pause();
        assertThat(client.offsets()).isEqualTo(all);
        assertThat(attempts())
                .filteredOn(attempt -> attempt.brokerId() == 3)
                .extracting(JobStatus.AttemptStatus::message)
                .containsOnly("another attempt finished first");

        world.broker(3).resume();
        client.start(TOPIC, ScanOption.NO_SPECULATION);
        world.broker(3).pause();
        assertThat(client.offsets()).isEqualTo(all);
        assertThat(attempts())
                .filteredOn(attempt -> attempt.brokerId() == 3)
                .extracting(attempt -> attempt.progress().state())
                .containsOnly(JobState.FAILED);
    }

    @Test
    void anotherReplicaReadsWhatIsDamagedAndWithoutAnyTheScanFails() throws IOException {
        List<Long> all = fill(3);
        damageFirstSegment(1);
        damageFirstSegment(2);
        client.start(TOPIC);
        assertThat(client.offsets()).isEqualTo(all);

        world.runFor(10_000); // the scan has requested repairs, which must not undo the next damage
        for (int broker = 1; broker <= 3; broker++) {
            damageFirstSegment(broker);
        }
        client.start(TOPIC);
        assertThat(client.finish().errorMessage()).startsWith("cannot read orders-0");
    }

    private void damageFirstSegment(int broker) throws IOException {
        try (DiskFile file = world.broker(broker)
                .disk()
                .open(SegmentFiles.path(PARTITION.toString(), 0, SegmentFiles.LOG), Disk.Access.WRITE)) {
            file.write(UTF_8.encode("damage"), RecordBatch.HEADER_SIZE);
        }
    }

    @Test
    void recordsThatAreDeletedDuringTheScanAreReported() {
        List<Long> all = fill(3);
        client.start(TOPIC);
        operate(operator -> operator.deleteRecords(PARTITION, 77));
        assertThat(client.offsets()).isEqualTo(all.subList(77, all.size()));
        assertThat(client.deletedOffsets).isEqualTo(77);
    }

    @Test
    void aScanEndsWithoutItsClientOrWhenAnOperatorCancelsIt() {
        fill(3);
        client.start(TOPIC);
        world.runFor(11_000);
        assertThat(lastJob(1, JobKind.SCAN).progress().state()).isEqualTo(JobState.CANCELLED);
        assertThat(client.poll().errorCode()).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code());

        ScanResponse started = client.start(TOPIC);
        ScanRequest ofAnotherTopic =
                ScanRequest.builder().topic("public").scanId(started.scanId()).build();
        assertThat(client.ask(ofAnotherTopic, ScanResponse.class).errorCode())
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND.code());
        client.ask(new CancelJobRequest(started.jobId()), CancelJobResponse.class);
        assertThat(client.poll().errorMessage()).isEqualTo("an operator has cancelled job " + started.jobId());
        assertThat(Stream.generate(() -> client.start(TOPIC).errorCode()).limit(17))
                .contains(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
    }

    @Test
    void aClientAboveItsQuotaWaitsAndLosesNothing() {
        List<Long> all = fill(3);
        var entry = new AlterClientQuotasRequest.EntryData(
                List.of(new AlterClientQuotasRequest.EntityData("client-id", "scanner")),
                List.of(new AlterClientQuotasRequest.OpData("consumer_byte_rate", 100, false)));
        client.ask(new AlterClientQuotasRequest(List.of(entry), false), AlterClientQuotasResponse.class);
        client.start(TOPIC);
        assertThat(client.offsets()).isEqualTo(all);
        client.start(TOPIC);
        ScanResponse refused = client.poll();
        assertThat(refused.throttleTimeMs()).isPositive();
        assertThat(refused.results()).isEmpty();
        assertThat(client.offsets()).isEqualTo(all);
    }

    @Test
    void theLeaderListsAReassignmentUntilTheNewReplicaIsInSync() {
        fill(1);
        int source = leader();
        int target = source % 3 + 1;
        operate(operator -> operator.reassign(PARTITION, List.of(target)));
        world.runFor(5_000);
        JobStatus job = lastJob(source, JobKind.REASSIGNMENT);
        assertThat(job.message()).isEqualTo("the replicas are " + target);
        assertThat(job.tasksSucceeded()).isOne();
        assertThat(lastJob(source, JobKind.RECOVERY).progress().state()).isEqualTo(JobState.SUCCEEDED);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.seeds", 100));
    }

    @Tag("chaos")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noFaultOfAReplicaLosesOrRepeatsAMatch(long seed) {
        start(seed);
        List<Long> all = fill(3);
        RandomGenerator chance = new SplittableRandom(seed);
        SimNode victim = world.broker(2 + chance.nextInt(2));
        world.network().slow("b1", victim.host(), 1 + chance.nextInt(200));
        client.start(TOPIC);
        List<Runnable> faults = List.of(
                victim::kill,
                victim::crash,
                victim::pause,
                () -> world.network().reset("b1", victim.host()),
                () -> world.network().partition("b1", victim.host()));
        client.schedule(chance.nextInt(15), faults.get(chance.nextInt(faults.size())));
        assertThat(client.offsets()).isEqualTo(all);
    }
}
