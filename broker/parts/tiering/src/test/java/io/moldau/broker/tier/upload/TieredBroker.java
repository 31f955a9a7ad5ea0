package io.moldau.broker.tier.upload;

import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.TierShard;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.recall.Release;
import io.moldau.config.BrokerConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/** A broker with one tiered replica. A test gives it its role, its records and its rolls. */
@NullUnmarked
final class TieredBroker {
    static final int PASS_MS = 1_000;
    static final int RECHECK_MS = 10_000;
    static final String DIRECTORY = Bucket.directoryOf(ZERO.topic(), TOPIC_ID) + "0/";
    static final String MANIFEST = DIRECTORY + RemotePartition.MANIFEST;

    final PartitionFixture partitions;
    final Map<String, String> brokerKeys = new HashMap<>(Map.of(
            "remote.log.manager.task.interval.ms",
            "" + PASS_MS,
            "moldau.remote.orphans.recheck.ms",
            "" + RECHECK_MS,
            "remote.log.manager.task.retry.backoff.ms",
            "100",
            "remote.log.manager.task.retry.backoff.max.ms",
            "1000"));
    boolean inForce = true;
    boolean isOriginal = true;

    /** A later one than the first stands for {@code moldau remote own}. */
    int era = SoleWriter.FIRST_ERA;

    private final Map<String, String> topicKeys = new HashMap<>();
    private final int id;
    private final Timeline timeline;
    private final SimObjectStore bucket;
    private final TierShard shard;
    private int epoch;

    TieredBroker(Timeline timeline, SimObjectStore bucket, int id, String clusterId) {
        this.id = id;
        this.timeline = timeline;
        this.bucket = bucket;
        partitions = new PartitionFixture(timeline, id, 1, null);
        SimLoop loop = partitions.loopOf(ZERO);
        var ports = new TierPorts(
                id,
                clusterId,
                bucket.in(timeline.process()),
                () -> RemoteConfig.of(BrokerConfig.of(brokerKeys).settings()),
                () -> inForce,
                () -> MetadataImage.EMPTY,
                timeline.background(),
                timeline.clock(),
                new SplittableRandom(id),
                new Jobs(id, loop, timeline.clock()),
                new Alarms(),
                new Writer());
        var duties = new UploadDuties(
                new UploadTurns(loop, ports.clock(), ports.config()),
                UploadMeter.NONE,
                replica -> CompletableFuture.completedFuture(true));
        shard = new TierShard(ports, loop, duties::of);
        partitions.observer = shard;
        topicKeys.putAll(Map.of(TopicTiering.ENABLE, "true", "retention.ms", "-1"));
        topicKeys.forEach(partitions::with);
    }

    TieredBroker lead(int leaderEpoch) {
        return assign(leaderEpoch, id, List.of(id));
    }

    TieredBroker follow(int leaderEpoch) {
        return assign(leaderEpoch, 9, List.of(9, id));
    }

    private TieredBroker assign(int leaderEpoch, int leader, List<Integer> isr) {
        epoch = leaderEpoch;
        assertThat(partitions.follow(ZERO, TOPIC_ID, epoch, leader, isr, List.of(id, 9)))
                .isEqualTo(ErrorCode.NONE);
        return this;
    }

    TieredBroker set(String key, Object value) {
        topicKeys.put(key, value.toString());
        partitions.with(key, value);
        run(log -> {
            log.configure(TopicConfig.of(topicKeys, BrokerConfig.of(Map.of())));
            shard.onConfig(replica().partition());
        });
        return this;
    }

    TieredReplica replica() {
        return shard.replicas().get(0);
    }

    <T> T ask(Function<Log, T> question) {
        return partitions.on(ZERO, owner -> question.apply(owner.require(ZERO).log()));
    }

    void run(Consumer<Log> action) {
        ask(log -> {
            action.accept(log);
            return log;
        });
        timeline.runReady();
    }

    void append(RecordBatch batch) {
        run(log -> {
            long nowMs = timeline.clock().wallMs();
            if (batch.isControl()) {
                log.appendAsCoordinator(batch, epoch, nowMs);
            } else {
                log.appendAsLeader(batch, epoch, nowMs);
            }
            log.setHighWatermark(log.endOffset());
        });
    }

    /** Appends batches of one record. */
    void append(int batches) {
        for (int i = 0; i < batches; i++) {
            append(Batches.of(1, timeline.clock().wallMs()));
        }
    }

    void roll() {
        run(log -> log.integrity().seal(log.config().segments()));
        timeline.advance(50);
    }

    /** Appends and seals segments with so many batches of one record. */
    void segments(int... batches) {
        for (int count : batches) {
            append(count);
            roll();
        }
    }

    /** Copies another broker's records up to an offset, as a follower. */
    void copy(TieredBroker leader, long endOffset) {
        byte[] bytes = leader.local(ask(Log::endOffset), endOffset);
        run(log -> {
            log.appendAsFollower(ByteBuffer.wrap(bytes), timeline.clock().wallMs());
            log.setHighWatermark(log.endOffset());
        });
    }

    /** The batches on the disk between two offsets. */
    byte[] local(long start, long end) {
        var all = new ByteArrayOutputStream();
        for (long offset = start; offset < end; ) {
            long at = offset;
            ByteBuffer batch = ask(log -> {
                try (LogSlice slice = log.read(at, 1, end, true)) {
                    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
                    slice.read(0, bytes);
                    return bytes.flip();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            all.writeBytes(batch.array());
            offset = new RecordBatch().wrapStored(batch, 0).nextOffset();
        }
        return all.toByteArray();
    }

    /** Turns tiering off, and deletes the objects. It cannot ask replicas, so the manifest must list no segment. */
    void release() {
        set(TopicTiering.ENABLE, false);
        var released = replica().submit(() -> new Release(replica(), null).step());
        timeline.advance(PASS_MS);
        assertThat(released).isCompleted();
    }

    List<String> failures() {
        return replica().failures().stream()
                .map(each -> each.duty() + ": " + each.reason())
                .toList();
    }

    Manifest manifest() {
        return BucketJson.read(MANIFEST, bucket.bytes(MANIFEST), Manifest.class, Manifest.VERSION);
    }

    List<RemoteSegment> segmentsOf(ManifestPage page) {
        return BucketJson.read(
                        page.name(),
                        bucket.bytes(DIRECTORY + page.name()),
                        ManifestPage.Content.class,
                        Manifest.VERSION)
                .segments();
    }

    List<RemoteSegment> remoteSegments() {
        return Stream.concat(
                        manifest().pages().stream().flatMap(page -> segmentsOf(page).stream()),
                        manifest().segments().stream())
                .toList();
    }

    /** The offsets of each remote segment, as "0-3" with an exclusive end. */
    List<String> remoteOffsets() {
        return remoteSegments().stream()
                .map(each -> each.baseOffset() + "-" + each.endOffset())
                .toList();
    }

    byte[] object(RemoteSegment segment, String suffix) {
        return bucket.bytes(DIRECTORY + segment.name() + suffix);
    }

    /** The batches of all remote segments. */
    byte[] remote() {
        var all = new ByteArrayOutputStream();
        remoteSegments().forEach(each -> all.writeBytes(object(each, SegmentFiles.LOG)));
        return all.toByteArray();
    }

    /** Asserts that the partition's directory has what its manifest names, and no more. */
    void assertNoOrphans() {
        List<ManifestPage> pages = new ArrayList<>(manifest().pages());
        manifest().setAside().forEach(each -> pages.add(each.page()));
        List<String> listed = new ArrayList<>(List.of(MANIFEST));
        pages.forEach(page -> listed.add(DIRECTORY + page.name()));
        Stream.concat(pages.stream().flatMap(page -> segmentsOf(page).stream()), manifest().segments().stream())
                .forEach(each -> listed.addAll(replica().objects().keysOf(each)));
        assertThat(bucket.keys(DIRECTORY)).containsExactlyInAnyOrderElementsOf(listed);
        assertThat(bucket.unfinished()).isEmpty();
    }

    private final class Writer implements SoleWriter {
        @Override
        public CompletableFuture<Boolean> checked() {
            return UNRIVALLED.checked();
        }

        @Override
        public boolean hasRenewedSince(long sinceMs) {
            return true;
        }

        @Override
        public boolean isOriginal() {
            return isOriginal;
        }

        @Override
        public boolean mayDeleteTopic(long orderedMs) {
            return isOriginal;
        }

        @Override
        public int era() {
            return era;
        }

        @Override
        public boolean disksWin() {
            return era > FIRST_ERA;
        }

        @Override
        public int takeOvers() {
            return 0;
        }
    }
}
