package io.moldau.broker.maintenance.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogLoader;
import io.moldau.broker.log.Quarantine;
import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.clean.CleanerLimits;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ReadReplicaRequest;
import io.moldau.protocol.message.ReadReplicaResponse;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A replica on a disk in memory, which reads the other replicas of its list directly. Its broker id is its place there.
 */
final class AuditedReplica implements ReplicaPeers, ReplicaAudit.Listener {
    /** The size of the batches of {@link #withRecords}, which have two records each. */
    static final int BATCH_BYTES = Batches.of(2, 1).sizeInBytes();

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final BrokerConfig BROKER = BrokerConfig.of(Map.of("broker.id", "1"));
    private static final long HANG_MS = 600_000;

    final SimDisk disk = new SimDisk("memory");
    final List<Finding> findings = new ArrayList<>();
    final Timeline scheduler;
    Log log;
    boolean isLive = true;
    boolean isCancelled;
    double bytesPerSecond = Double.MAX_VALUE;
    int compared;

    private final List<AuditedReplica> all;
    private final SimLoop loop;
    private final TopicConfig config;
    private final LogLoader loader = new LogLoader();
    private final SegmentRecovery rules = new SegmentRecovery();

    private AuditedReplica(List<AuditedReplica> all, Timeline scheduler, SimLoop loop, TopicConfig config)
            throws IOException {
        this.all = all;
        this.scheduler = scheduler;
        this.loop = loop;
        this.config = config;
        this.log = loader.create(context(), new Uuid(1, 2), config);
    }

    /**
     * Empty replicas whose segments end at different offsets: the first has room for four batches, the next for five.
     */
    static List<AuditedReplica> empty(int count, String policy) throws IOException {
        var scheduler = new Timeline();
        SimLoop loop = scheduler.loop("partition");
        List<AuditedReplica> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<String, String> settings = Map.of(
                    "segment.bytes",
                    Integer.toString((4 + i) * BATCH_BYTES),
                    "index.interval.bytes",
                    "50",
                    "segment.index.bytes",
                    "240",
                    "cleanup.policy",
                    policy,
                    "delete.retention.ms",
                    "0");
            all.add(new AuditedReplica(all, scheduler, loop, TopicConfig.of(settings, BROKER)));
        }
        return all;
    }

    /** Replicas of offsets 0 to 39 in two leader epochs. The segments of the first one begin at multiples of 8. */
    static List<AuditedReplica> withRecords(int count) throws IOException {
        List<AuditedReplica> all = empty(count, "delete");
        all.forEach(AuditedReplica::appendAllBut);
        return all;
    }

    /** Appends the batches of {@link #withRecords}, as if compaction had removed those at some base offsets. */
    void appendAllBut(Integer... removed) {
        for (int i = 0; i < 20; i++) {
            if (!List.of(removed).contains(2 * i)) {
                appendAt(2L * i, Batches.of(2, 1_000 + i), i < 6 ? 1 : 2);
            }
        }
    }

    private LogContext context() throws IOException {
        var services = new LogServices(
                scheduler.background(),
                new Jobs(1, loop, scheduler.clock()),
                new SplittableRandom(1),
                100,
                () -> HANG_MS,
                micros -> {},
                1 << 20,
                1,
                false);
        return new LogContext(PARTITION, new LogDir(disk, failure -> {}), loop, services, scheduler.clock());
    }

    void run(Runnable action) {
        loop.call(action);
        scheduler.runReady();
    }

    void append(RecordBatch batch, int epoch) {
        appendAt(log.endOffset(), batch, epoch);
    }

    private void appendAt(long offset, RecordBatch batch, int epoch) {
        batch.setBaseOffset(offset);
        batch.setPartitionLeaderEpoch(epoch);
        run(() -> {
            log.appendAsFollower(batch.buffer(), 1);
            log.setHighWatermark(log.endOffset());
        });
    }

    void stop() throws IOException {
        run(() -> log.close(() -> {}));
        log.dir().writeAll();
    }

    void start(LastShutdown lastRun) throws IOException {
        log = loader.open(context(), config, lastRun);
    }

    void restart() throws IOException {
        stop();
        start(LastShutdown.CLEAN);
    }

    /** Kafka leaves gaps at the ends of segments, and no file that lists them. */
    void restartAfterKafka() throws IOException {
        stop();
        disk.delete(PARTITION + "/" + QuarantineFile.NAME);
        start(LastShutdown.CLEAN);
    }

    void compact() {
        scheduler.advance(1);
        run(() -> log.compaction()
                .clean(config, new CleanerLimits(1 << 16, 0.9, 1024, throttle(), scheduler.clock()), result -> {}));
    }

    private CleanerThrottle throttle() {
        return new CleanerThrottle(bytesPerSecond, scheduler.clock().nanos());
    }

    CompletableFuture<Void> beginAudit(boolean acceptsLoss) {
        findings.clear();
        compared = 0;
        CleanerThrottle throttle = throttle();
        var steps = new AuditSteps(log, List.of(), this, scheduler.background(), throttle, () -> isCancelled);
        return CompletableFuture.completedFuture(OffsetRange.ALL)
                .thenComposeAsync(new ReplicaAudit(steps, throttle, rules, acceptsLoss, this)::run, loop);
    }

    List<Finding.Result> await(CompletableFuture<Void> audit) {
        scheduler.advanceUntil(audit::isDone, HANG_MS);
        scheduler.runReady();
        audit.join();
        return findings.stream().map(Finding::result).toList();
    }

    List<Finding.Result> audit() {
        return await(beginAudit(false));
    }

    static String path(long baseOffset, String suffix) {
        return SegmentFiles.path(PARTITION.toString(), baseOffset, suffix);
    }

    void flip(long baseOffset, String suffix, int position) throws IOException {
        byte flipped = (byte) (disk.bytes(path(baseOffset, suffix))[position] ^ (1 << (position % 7)));
        try (DiskFile file = disk.open(path(baseOffset, suffix), Access.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {flipped}), position);
            file.force();
        }
    }

    void cut(long baseOffset, String suffix, int size) throws IOException {
        try (DiskFile file = disk.open(path(baseOffset, suffix), Access.WRITE)) {
            file.truncate(size);
        }
    }

    void deleteAllFilesOf(long baseOffset) throws IOException {
        for (String path : disk.paths()) {
            if (path.startsWith(path(baseOffset, ""))) {
                disk.delete(path);
            }
        }
        disk.syncDirectory(PARTITION.toString());
    }

    /** The content of all files of one kind, one after the other. */
    byte[] bytes(String suffix) throws IOException {
        var joined = new ByteArrayOutputStream();
        for (String path : disk.paths()) {
            if (path.endsWith(suffix)) {
                joined.write(disk.bytes(path));
            }
        }
        return joined.toByteArray();
    }

    /**
     * The offset at which a consumer gets an error, or the log's end. Fails if it gets a damaged batch or skips one.
     */
    long readFrom(long offset) throws IOException {
        long next = offset;
        try {
            while (next < log.endOffset()) {
                for (var batches = new RecordBatches(read(next));
                        batches.next();
                        next = batches.batch().nextOffset()) {
                    assertThat(batches.batch().isCrcValid()).isTrue();
                    assertThat(batches.batch().baseOffset()).isEqualTo(next);
                }
            }
        } catch (ApiException e) {
            assertThat(e.error()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        }
        return next;
    }

    ByteBuffer read(long offset) throws IOException {
        var read = new ArrayList<LogSlice>();
        loop.call(() -> read.add(log.read(offset, 1 << 20, Long.MAX_VALUE, true)));
        try (LogSlice slice = read.get(0)) {
            assertThat(slice.isEmpty()).isFalse();
            ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
            assertThat(slice.read(0, bytes)).isEqualTo(slice.sizeInBytes());
            return bytes.flip();
        }
    }

    Quarantine quarantine() {
        return log.integrity().quarantine();
    }

    @Override
    public List<Integer> of(TopicPartition partition) {
        return IntStream.range(0, all.size())
                .filter(i -> all.get(i) != this)
                .boxed()
                .toList();
    }

    @Override
    public boolean isInSyncWith(int broker, TopicPartition partition) {
        return false;
    }

    @Override
    public CompletableFuture<ReadReplicaResponse> send(int broker, ReadReplicaRequest request) {
        return all.get(broker).isLive
                ? ReplicaReads.answer(all.get(broker).log, scheduler.background(), request)
                : CompletableFuture.failedFuture(new ReadFailure(ErrorCode.BROKER_NOT_AVAILABLE, "it is not live"));
    }

    @Override
    public void onRead(long bytes) {}

    @Override
    public void onHealthy(boolean wasCompared) {
        compared += wasCompared ? 1 : 0;
    }

    @Override
    public void onFinding(Finding finding) {
        findings.add(finding);
    }
}
