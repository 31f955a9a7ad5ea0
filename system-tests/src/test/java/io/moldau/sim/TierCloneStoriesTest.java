package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.WriterFile;
import io.moldau.broker.tier.restore.Resumption;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OwnBucketRequest;
import io.moldau.protocol.message.OwnBucketResponse;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.check.LocalLog;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two clusters with the same id, topics and epochs, and one bucket. */
@ExtendWith(QuietLog.class)
class TierCloneStoriesTest {
    private static final String TOPIC = "orders";
    private static final int LIMIT_MS = 60_000;

    private final World original = new World(1);

    /** The objects of the topic that have changed since the copy was made. */
    private final List<String> changed = new ArrayList<>();

    @BeforeEach
    void tierSomeRecords() {
        original.addTieredBrokers(
                1,
                Map.of(
                        "default.replication.factor",
                        "1",
                        "min.insync.replicas",
                        "1",
                        "moldau.remote.upload.max.age.ms",
                        "200"));
        original.createTieredTopic(TOPIC, 1, Map.of("local.retention.ms", "1"));
        write(original, 20);
        awaitOffload(original);
        original.runFor(1_000);
    }

    private static void write(World world, int records) {
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL);
        world.runUntil(() -> writer.acknowledged() >= records, LIMIT_MS, "records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last record");
    }

    private static long localStart(World world) {
        return LocalLog.on(
                        world.broker(1).disks(),
                        new TopicPartition(TOPIC, 0),
                        Objects.requireNonNull(world.store().topicId(TOPIC)))
                .get(0)
                .bases()
                .first();
    }

    private static void awaitOffload(World world) {
        world.runUntil(
                () -> world.endOffset(TOPIC, 0) != Long.MAX_VALUE && localStart(world) == world.endOffset(TOPIC, 0),
                LIMIT_MS,
                "all records leave the disk");
    }

    private World copy() {
        original.bucket().onChange(key -> {
            if (key.startsWith(Bucket.TOPICS)) {
                changed.add(key);
            }
        });
        return original.cloneCluster();
    }

    private static void awaitAlarm(World world, boolean raised) {
        world.runUntil(() -> world.broker(1).alarms().isRaised(WriterGuard.ALARM) == raised, LIMIT_MS, "the alarm");
    }

    private static OwnBucketResponse own(World world, boolean fromBackup) {
        List<OwnBucketResponse> answers = new ArrayList<>();
        world.operator().askController(new OwnBucketRequest(fromBackup), OwnBucketResponse.class, answers::add);
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        return answers.get(0);
    }

    private BucketLog remote() {
        return BucketLog.all(original.bucket()).get(0);
    }

    private void assertServesItsOwn() {
        awaitOffload(original);
        var reader = original.reader(TOPIC, 1);
        original.runUntil(() -> reader.nextOffset(0) >= original.endOffset(TOPIC, 0), LIMIT_MS, "all records");
        assertThat(remote().marks(original.bucket()))
                .isEqualTo(original.invariants().committed(remote().partition(), 0, original.endOffset(TOPIC, 0)));
    }

    @Test
    void neitherChangesTheBucketUntilTheCopyHasStoppedAndTheOriginalOwnsIt() {
        World clone = copy();
        long forked = original.endOffset(TOPIC, 0);
        clone.broker(1).ensureRunning();
        write(clone, 10);
        write(original, 10);
        original.runFor(5_000);

        awaitAlarm(original, true);
        awaitAlarm(clone, true);
        assertThat(List.of(localStart(original), localStart(clone))).containsOnly(forked);
        assertThat(own(original, false).errorMessage()).contains("two clusters with this id");
        assertThat(changed).isEmpty();

        clone.broker(1).kill();
        assertThat(own(original, false).wasContested()).isTrue();
        awaitAlarm(original, false);
        assertServesItsOwn();
        assertThat(remote().setAside()).isEmpty();
    }

    @Test
    void aCopyDeletesNothingOfAnIdleOriginal() {
        World clone = copy();
        clone.broker(1).ensureRunning();
        clone.operator().configure(TOPIC, "retention.ms", "1");
        clone.runFor(10_000);
        clone.operator().deleteTopic(TOPIC);
        clone.runFor(20_000);

        assertThat(changed).isEmpty();
        awaitAlarm(original, true);
        assertServesItsOwn();
    }

    @Test
    void aTopicThatACopyDeletesOutlivesAShortStopOfTheOriginal() {
        original.broker(1).kill();
        World clone = copy();
        clone.broker(1).ensureRunning();
        clone.operator().deleteTopic(TOPIC);
        clone.runUntil(clone.operator()::isDone, LIMIT_MS, "the deletion");
        clone.runFor(2_000);
        original.broker(1).start();
        original.runFor(20_000);

        awaitAlarm(clone, true);
        assertServesItsOwn();
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention", "records", "topic", "recall", "giving up"})
    void aCopyElsewhereDeletesNothingOfAStoppedOriginal(String order) {
        original.broker(1).kill();
        List<String> objects = original.bucket().keys(Bucket.TOPICS);
        World clone = original.cloneElsewhere();
        clone.invariants().suspend();
        clone.broker(1).ensureRunning();
        awaitMoved(clone, true);
        switch (order) {
            case "retention" -> clone.operator().configure(TOPIC, "retention.ms", "1");
            case "records" -> new SimCommands(clone).ask(admin -> admin.logs().deleteRecords(remote().partition(), -1));
            case "topic" -> clone.operator().deleteTopic(TOPIC);
            default -> {
                clone.operator()
                        .configure(TOPIC, "remote.log.delete.on.disable", String.valueOf(!order.equals("recall")));
                clone.operator().configure(TOPIC, "remote.storage.enable", "false");
            }
        }
        clone.runFor(10_000);
        clone.broker(1).restart();
        clone.runFor(20_000);
        clone.broker(1).kill();

        assertThat(original.bucket().keys()).containsAll(objects);
        original.broker(1).start();
        awaitAlarm(original, true);
        assertThat(own(original, false).wasContested()).isTrue();
        write(original, 3);
        assertServesItsOwn();
    }

    @Test
    void aMovedClusterUploadsAndDeletesOnceItOwnsTheBucket() {
        original.broker(1).kill();
        original.invariants().suspend();
        World moved = original.cloneElsewhere();
        moved.invariants().suspend();
        moved.broker(1).ensureRunning();
        write(moved, 10);
        awaitOffload(moved);
        awaitMoved(moved, true);

        assertThat(own(moved, false).wasContested()).isTrue();

        awaitMoved(moved, false);
        moved.broker(1).restart();
        assertDeletes(moved);
    }

    @Test
    void brokersThatMoveOneAfterTheOtherNeedNoOperator() {
        original.addTieredBrokers(1, Map.of());
        for (SimNode node : original.brokers()) {
            original.runFor(10_000);
            node.configure("zookeeper.connect", "other:2181");
            node.restart();
        }
        original.runFor(10_000);
        original.brokers().forEach(SimNode::restart);

        assertDeletes(original);
    }

    private static void awaitMoved(World world, boolean raised) {
        world.runUntil(
                () -> world.broker(1).alarms().isRaised(WriterGuard.MOVED_ALARM) == raised, LIMIT_MS, "the alarm");
    }

    private void assertDeletes(World world) {
        world.invariants().suspend();
        world.operator().configure(TOPIC, "retention.ms", "1");
        world.runUntil(() -> remote().manifest().segmentCount() == 0, LIMIT_MS, "retention");
        assertThat(world.brokers()).noneMatch(node -> node.alarms().isRaised(WriterGuard.MOVED_ALARM));
    }

    @Test
    void theObjectsOutliveTheTieringIfTheOnlyDiskIsDamaged() throws IOException {
        original.invariants().suspend();
        original.operator().configure(TOPIC, "local.retention.ms", "-1");
        original.operator().configure(TOPIC, "local.retention.bytes", "-1");
        original.runFor(1_000);
        String file = TOPIC + "-0/" + SegmentFiles.name(localStart(original), SegmentFiles.LOG);
        write(original, 20);
        original.runFor(2_000);
        List<String> objects = original.bucket().keys(Bucket.TOPICS);
        original.broker(1).disk().rot(file, original.timeline().chance());

        original.operator().configure(TOPIC, "remote.storage.enable", "false");
        original.runFor(60_000);

        assertThat(localStart(original)).isZero();
        assertThat(original.bucket().keys()).containsAll(objects);
    }

    @Test
    void aCopyThatLacksRecordsOfTheBucketNeitherWritesNorServesThem() {
        World clone = copy();
        write(original, 10);
        awaitOffload(original);
        original.broker(1).kill();
        changed.clear();
        clone.broker(1).ensureRunning();
        clone.runFor(10_000);

        awaitAlarm(clone, true);
        assertThat(clone.endOffset(TOPIC, 0)).isEqualTo(Long.MAX_VALUE);
        assertThat(changed).isEmpty();

        // It was no copy after all, but the original from a backup.
        original.invariants().suspend();
        long end = remote().manifest().endOffset();
        assertThat(own(clone, true).wasContested()).isTrue();
        clone.runUntil(() -> clone.endOffset(TOPIC, 0) == end, LIMIT_MS, "a leader at the bucket's end");
    }

    @Test
    void aLeaderThatNeedNotWaitKeepsItsEpochUntilTheContestEnds() {
        original.operator().configure(TOPIC, "moldau.remote.leader.wait.enable", "false");
        original.runUntil(original.operator()::isDone, LIMIT_MS, "the setting");
        World restored = copy();
        write(original, 10);
        awaitOffload(original);
        original.broker(1).kill();
        original.invariants().suspend();
        restored.broker(1).ensureRunning();
        awaitAlarm(restored, true);
        restored.runFor(10_000);

        int epoch = restored.store().leaderEpoch(remote().partition());
        restored.runFor(20_000);
        assertThat(restored.store().leaderEpoch(remote().partition())).isEqualTo(epoch);

        long end = remote().manifest().endOffset();
        assertThat(own(restored, true).wasContested()).isTrue();
        restored.runUntil(() -> restored.endOffset(TOPIC, 0) == end, LIMIT_MS, "a leader at the bucket's end");
    }

    @Test
    void restartsAndAnOldOrLostTokenContestNothing() {
        String key = original.bucket().keys(WriterFile.DIRECTORY).get(0);
        byte[] old = original.bucket().bytes(key);
        for (Runnable mishap : List.<Runnable>of(
                () -> {},
                () -> original.bucket().put(key, old),
                () -> original.bucket().put(key, new byte[] {'{'}),
                () -> original.bucket().remove(key))) {
            original.broker(1).kill();
            mishap.run();
            original.broker(1).start();
            write(original, 3);
            awaitOffload(original);
        }
        assertThat(own(original, false)).isEqualTo(OwnBucketResponse.builder().build());
    }

    /** Both write the same offsets while only the copy reaches the bucket. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRecordsThatACopyHasUploadedAreSetAside(boolean inTheSameEpoch) throws Exception {
        long forked = original.endOffset(TOPIC, 0);
        if (inTheSameEpoch) {
            original.broker(1).stop();
            original.runFor(20_000);
        }
        World clone = copy();
        original.bucket().inject(BucketFault.FAILING);
        original.broker(1).ensureRunning();
        // More than the copy: a leader that has not waited for the bucket steps back if that reaches further.
        write(original, 100);
        original.broker(1).pause();
        original.bucket().heal();
        clone.broker(1).ensureRunning();
        write(clone, 10);
        awaitOffload(clone);
        clone.broker(1).kill();
        assertThat(LeaderEpochFile.read(original.broker(1).disk(), TOPIC + "-0")
                        .equals(remote().manifest().epochs()))
                .isEqualTo(inTheSameEpoch);
        original.broker(1).resume();
        awaitAlarm(original, true);
        // A read leaves the copy's manifest in the cache.
        var early = original.reader(TOPIC, 1);
        original.runUntil(() -> early.nextOffset(0) > forked, LIMIT_MS, "the old records");

        assertThat(own(original, false).wasContested()).isTrue();

        assertServesItsOwn();
        assertThat(remote().manifest().setAside())
                .singleElement()
                .returns(forked, aside -> aside.page().baseOffset());
    }

    @Test
    void segmentsThatEqualTheLogStayAndTheBucketWinsOverAnOldDiskAgain() {
        original.operator().configure(TOPIC, "local.retention.ms", "-1");
        original.operator().configure(TOPIC, "local.retention.bytes", "-1");
        write(original, 20);
        original.runFor(2_000);
        World clone = copy();
        clone.broker(1).ensureRunning();
        awaitAlarm(original, true);
        clone.broker(1).kill();
        assertThat(own(original, false).wasContested()).isTrue();
        SimNode broker = original.broker(1);
        broker.disk().flush();
        var old = broker.disk().copy("");
        write(original, 20);
        long end = original.endOffset(TOPIC, 0);
        original.runUntil(() -> remote().manifest().endOffset() == end, LIMIT_MS, "the uploads");

        original.invariants().suspend();
        broker.kill();
        broker.disk().restore(old);
        broker.start();
        original.runFor(10_000);

        assertThat(original.endOffset(TOPIC, 0)).isEqualTo(end);
        assertThat(remote().setAside()).isEmpty();
    }

    @Test
    void theRetentionOfACopyIsNoOrderForTheOriginal() {
        original.broker(1).kill();
        original.invariants().suspend();
        World clone = copy();
        clone.invariants().suspend();
        clone.broker(1).ensureRunning();
        clone.operator().configure(TOPIC, "retention.ms", "1");
        clone.runUntil(() -> remote().manifest().startOffset() > 0, LIMIT_MS, "the copy's retention");
        clone.broker(1).kill();
        original.broker(1).start();
        awaitAlarm(original, true);

        assertThat(own(original, false).wasContested()).isTrue();

        original.runUntil(
                () -> original.broker(1).alarms().isRaised("bucket-lacks-records"),
                2 * LIMIT_MS,
                "an alarm for the loss");
    }

    @Test
    void aFormerOwnerRaisesAnAlarmAndServesNothingOfItsSuccessorOnAnEmptyDisk() {
        original.invariants().suspend();
        String key = Bucket.directoryOf(
                        TOPIC, Objects.requireNonNull(original.store().topicId(TOPIC))) + "0/"
                + RemotePartition.MANIFEST;
        original.runFor(20_000);
        Manifest own = remote().manifest();
        original.bucket().put(key, BucketJson.write(own.next("successor", own.leaderEpoch())));
        var successor = new SimProcess("successor", original.timeline(), new SimClock(original.timeline()));
        var unused = WriterFile.noteTakeOver(
                new Bucket(original.bucket().in(successor), successor.loop("restore")), own.clusterId());
        SimNode broker = original.broker(1);
        original.runUntil(() -> broker.alarms().isRaised("bucket-failing"), 2 * LIMIT_MS, "an alarm of the idle owner");

        broker.kill();
        broker.loseDisk(0);
        broker.start();
        original.runFor(20_000);

        assertThat(broker.alarms().isRaised(Resumption.ALARM)).isTrue();
        assertThat(original.endOffset(TOPIC, 0)).isEqualTo(Long.MAX_VALUE);
    }
}
