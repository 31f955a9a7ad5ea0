package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ConfigResource;
import io.moldau.admin.SimAdmin;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's log and the bucket disagree. */
@ExtendWith(QuietLog.class)
class TierRivalStoriesTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String ALARM = "leader-awaits-bucket";
    private static final int LIMIT_MS = 60_000;
    private static final long NO_LEADER = Long.MAX_VALUE;

    private final World world = new World(1);

    /** What comes back from the time at which the log was short. */
    enum Old {
        DISK_OF_THIS_RUN,
        DISK_OF_AN_EARLIER_RUN,
        DISK_AND_METADATA,
        DISK_THEN_RECOVERY
    }

    @ParameterizedTest
    @EnumSource
    void theBucketWinsOverAnOldDisk(Old old) throws IOException {
        begin(1);
        write(20);
        SimNode broker = world.broker(1);
        SimDisk.Copy disk = broker.disk().copy("");
        var metadata = world.storeMistakes().backUp();
        if (old != Old.DISK_OF_THIS_RUN) {
            restart(broker);
            restart(broker);
        }
        write(100);
        broker.hold();
        world.runFor(10_000);
        long end = manifest().endOffset();
        broker.disk().restore(disk);
        if (old == Old.DISK_AND_METADATA) {
            world.storeMistakes().restore(metadata);
        } else if (old == Old.DISK_THEN_RECOVERY) {
            SimRecovery.run(world);
        }

        broker.ensureRunning();
        if (old == Old.DISK_AND_METADATA) {
            // Only the operator can tell this cluster from a copy.
            world.runUntil(() -> broker.alarms().isRaised(WriterGuard.ALARM), LIMIT_MS, "the alarm");
            SimAdmin.of(world, method -> {}).remote().own(true).join();
        }

        assertContinuesAt(end);
        assertThat(broker.disk().paths()).anyMatch(path -> path.contains("-stray/") && path.endsWith(".log"));
    }

    @Test
    void anUncleanLeaderWaitsForTheBucketAndContinuesAtItsEnd() {
        begin(2);
        write(20);
        SimNode leader = world.broker(world.store().leader(ORDERS));
        SimNode stale = world.broker(3 - leader.id());
        stale.hold();
        write(100);
        leader.hold();
        world.operator().configure("orders", "unclean.leader.election.enable", "true");
        world.runFor(10_000);
        long end = manifest().endOffset();
        world.bucket().inject(BucketFault.DOWN);

        stale.ensureRunning();
        world.runUntil(() -> stale.alarms().isRaised(ALARM), LIMIT_MS, "the alarm");
        world.runFor(20_000);
        assertThat(end()).isEqualTo(NO_LEADER);
        world.bucket().heal();

        assertContinuesAt(end);
        assertThat(stale.alarms().isRaised(ALARM)).isFalse();
    }

    @Test
    void aStartWithinTheBucketsLastSegmentMakesNoStray() {
        world.invariants().suspend();
        world.addTieredBrokers(1, Map.of("default.replication.factor", "1", "min.insync.replicas", "1"));
        world.createTieredTopic(
                "orders", 1, Map.of("retention.ms", "-1", "local.retention.bytes", "-1", "local.retention.ms", "-1"));
        write(50);
        long start = manifest().endOffset() - 1;
        SimAdmin.of(world, method -> {}).logs().deleteRecords(ORDERS, start).join();

        restart(world.broker(1));
        world.runFor(10_000);

        assertThat(manifest().startOffset()).isEqualTo(start);
        assertThat(manifest().setAside()).isEmpty();
    }

    @Test
    void neitherAFailoverNorARestartNeedsTheBucket() {
        begin(2);
        write(50);
        long end = end();
        SimNode leader = world.broker(world.store().leader(ORDERS));
        SimNode next = world.broker(3 - leader.id());
        world.bucket().inject(BucketFault.HELD);

        leader.hold();
        world.runUntil(() -> world.store().leader(ORDERS) == next.id(), LIMIT_MS, "the election");
        world.runFor(100);
        assertThat(end()).isEqualTo(end);
        restart(next);

        assertThat(end()).isEqualTo(end);
        assertThat(next.alarms().isRaised(ALARM)).isFalse();
    }

    @Test
    void aLeaderThatHasNotWaitedStepsBackBeforeItsFirstRecord() {
        begin(1);
        write(20);
        SimNode broker = world.broker(1);
        SimDisk.Copy disk = broker.disk().copy("");
        long oldEnd = end();
        write(100);
        broker.kill();
        long end = manifest().endOffset();
        broker.disk().restore(disk);
        world.bucket().inject(BucketFault.FAILING);
        broker.start();
        world.runUntil(() -> end() == oldEnd, LIMIT_MS, "a leader with the old log");

        world.bucket().heal();

        world.runUntil(() -> end() != oldEnd, LIMIT_MS, "the end of that leadership");
        assertContinuesAt(end);
    }

    @Test
    void anEarlierDeletionSparesWhatAnOldDiskHasWrittenWithoutTheBucket() {
        begin(1);
        write(20);
        SimNode broker = world.broker(1);
        SimDisk.Copy disk = broker.disk().copy("");
        long oldEnd = end();
        write(50);
        long deleted = SimAdmin.of(world, method -> {})
                .logs()
                .deleteRecords(ORDERS, -1)
                .join();
        world.runUntil(() -> manifest().startOffset() == deleted, LIMIT_MS, "the deletion");
        broker.kill();
        broker.disk().restore(disk);
        world.bucket().inject(BucketFault.FAILING);
        broker.start();
        world.runUntil(() -> end() == oldEnd, LIMIT_MS, "a leader with the old log");
        write(150);

        world.bucket().heal();
        world.runUntil(() -> manifest().endOffset() > deleted, LIMIT_MS, "an upload");

        assertThat(world.replicas().startOffset(ORDERS)).isEqualTo(oldEnd);
        assertThat(manifest().startOffset()).isEqualTo(oldEnd);
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "off", "unset"})
    void anEmptyLogWaitsForABucketThatLooksEmpty(String tiering) {
        begin(1);
        write(50);
        long end = manifest().endOffset();
        if (!tiering.equals("on")) {
            world.bucket().inject(BucketFault.FAILING);
            world.operator().configure("orders", TopicTiering.ENABLE, "false");
            world.runFor(1_000);
        }
        if (tiering.equals("unset")) {
            SimAdmin.of(world, method -> {})
                    .configs()
                    .alter(ConfigResource.topic("orders"), Map.of(), Set.of(TopicTiering.ENABLE))
                    .join();
        }
        Map<String, byte[]> objects = loseDiskAndBucket();

        objects.forEach(world.bucket()::put);

        world.runUntil(() -> end() != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(end()).isEqualTo(end);
        SimReader reader = world.reader("orders", 1);
        world.runUntil(() -> reader.nextOffset(0) == end, LIMIT_MS, "all records");
        assertThat(world.broker(1).alarms().isRaised(ALARM)).isFalse();
    }

    @Test
    void anEmptyPartitionThatWasNeverTieredLeadsWithoutARequest() {
        begin(1);
        world.operator().createTopic("plain", 1, Map.of());
        world.runFor(1_000);
        world.bucket().inject(BucketFault.DOWN);

        restart(world.broker(1));

        assertThat(world.endOffset("plain", 0)).isZero();
        assertThat(world.bucket().requests()).noneMatch(request -> request.key().contains("plain"));
    }

    @Test
    void theOperatorGoesOnWithoutTheBucket() {
        begin(1);
        write(50);
        loseDiskAndBucket();

        world.operator().configure("orders", "moldau.remote.leader.wait.enable", "false");

        world.runUntil(() -> end() == 0, LIMIT_MS, "an empty partition");
        write(50);
        assertThat(world.bucket().keys()).isEmpty();
        assertThat(world.broker(1).alarms().isRaised(WriterGuard.UNKNOWN_ALARM)).isTrue();

        assertThat(SimAdmin.of(world, method -> {}).remote().own(false).join()).isTrue();
        world.runFor(10_000);
        assertThat(world.broker(1).alarms().isRaised(WriterGuard.UNKNOWN_ALARM)).isFalse();
        assertThat(manifest().endOffset()).isPositive();
        assertThat(world.broker(1).alarms().isRaised(ALARM)).isFalse();
    }

    @Test
    void anEmptyLeaderThatHasSteppedBackUploadsAgain() {
        begin(1);
        world.operator().configure("orders", "moldau.remote.leader.wait.enable", "false");
        write(50);
        SimNode broker = world.broker(1);
        broker.kill();
        broker.loseDisk(0);
        world.bucket().inject(BucketFault.FAILING);
        broker.start();
        world.runUntil(() -> end() == 0, LIMIT_MS, "an empty leader");
        long end = manifest().endOffset();

        world.bucket().heal();
        world.runUntil(() -> end() == end, LIMIT_MS, "a leader at the bucket's end");
        write(50);

        world.runUntil(() -> manifest().endOffset() > end, LIMIT_MS, "an upload");
        assertThat(manifest().setAside()).isEmpty();
    }

    @Test
    void theNoteOfTheBucketGoesWithTheTopic() {
        begin(1);
        write(50);
        assertThat(notes()).hasSize(2);

        SimAdmin.of(world, method -> {}).deleteTopic("orders").join();

        world.runUntil(() -> notes().isEmpty(), LIMIT_MS, "the deletion");
    }

    private List<String> notes() {
        return world.zooKeeper().tree().paths().stream()
                .filter(path -> path.startsWith("/moldau/remote_partitions/"))
                .toList();
    }

    /** Returns the objects, once the broker waits for them. */
    private Map<String, byte[]> loseDiskAndBucket() {
        SimNode broker = world.broker(1);
        broker.kill();
        broker.loseDisk(0);
        world.bucket().heal();
        Map<String, byte[]> objects = new TreeMap<>();
        world.bucket().keys().forEach(key -> objects.put(key, world.bucket().bytes(key)));
        objects.keySet().forEach(world.bucket()::remove);
        broker.start();
        world.runFor(30_000);
        broker.restart();
        world.runFor(10_000);

        assertThat(end()).isEqualTo(NO_LEADER);
        assertThat(broker.alarms().isRaised(ALARM)).isTrue();
        return objects;
    }

    private void begin(int brokers) {
        world.invariants().suspend();
        world.addTieredBrokers(brokers, Map.of("default.replication.factor", "" + brokers, "min.insync.replicas", "1"));
        world.createTieredTopic("orders", 1, Map.of("local.retention.bytes", "3000"));
    }

    private void write(int count) {
        SimWriter writer = world.writer("orders", 1, Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() >= count, LIMIT_MS, "records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last records");
        world.runFor(1_000);
        world.brokers().forEach(node -> node.disk().flush());
    }

    private void restart(SimNode broker) {
        broker.restart();
        world.runUntil(() -> end() != NO_LEADER, LIMIT_MS, "a leader");
        world.runFor(1_000);
    }

    private long end() {
        return world.endOffset("orders", 0);
    }

    private void assertContinuesAt(long end) {
        world.runUntil(() -> end() != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(end()).isEqualTo(end);
        write(10);
        SimReader reader = world.reader("orders", 1);
        world.runUntil(() -> reader.nextOffset(0) > end, LIMIT_MS, "a read across the border");
        assertThat(manifest().setAside()).isEmpty();
    }

    private Manifest manifest() {
        String key = Bucket.directoryOf(
                        "orders", Objects.requireNonNull(world.store().topicId("orders"))) + "0/"
                + RemotePartition.MANIFEST;
        return BucketJson.read(key, world.bucket().bytes(key), Manifest.class, Manifest.VERSION);
    }
}
