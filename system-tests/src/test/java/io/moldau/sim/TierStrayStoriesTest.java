package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.StoredLog;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.watch.TierAlarms;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records in the bucket that no replica serves, and the commands of production that find them and bring them back. */
@ExtendWith(QuietLog.class)
class TierStrayStoriesTest {
    private static final int LIMIT_MS = 60_000;

    private final World world = new World(1);
    private final SimCommands commands = new SimCommands(world);

    private void begin(int brokers) {
        world.invariants().suspend();
        world.addTieredBrokers(
                brokers,
                Map.of(
                        "default.replication.factor",
                        "" + brokers,
                        "min.insync.replicas",
                        "1",
                        "moldau.remote.upload.max.age.ms",
                        "200",
                        "auto.create.topics.enable",
                        "false"));
        world.timeline().afterEachEvent(() -> {}); // the stories lose and discard records
        world.createTieredTopic("orders", 1, Map.of("local.retention.ms", "1"));
        write();
    }

    private void write() {
        SimWriter writer = world.writer("orders", 1, SimWriter.Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() >= 10, LIMIT_MS, "records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last records");
        world.runFor(2_000);
        world.brokers().forEach(node -> node.disk().flush());
    }

    private BucketLog remote() {
        return BucketLog.all(world.bucket()).get(0);
    }

    private void readUpTo(String topic, long end) {
        world.runUntil(() -> world.endOffset(topic, 0) == end, LIMIT_MS, "a leader with all records");
        SimReader reader = world.reader(topic, 1);
        world.runUntil(() -> reader.nextOffset(0) == end, LIMIT_MS, "all records");
    }

    /** An old disk leads and writes while the bucket is down. Returns what the bucket had before. */
    private BucketLog diverge() throws IOException {
        begin(1);
        SimNode broker = world.broker(1);
        SimDisk.Copy disk = broker.disk().copy("");
        write();
        BucketLog before = remote();
        broker.kill();
        broker.disk().restore(disk);
        world.bucket().inject(BucketFault.FAILING);
        broker.start();
        // In the same leader epoch the bucket wins over a shorter log.
        do {
            write();
        } while (world.endOffset("orders", 0) < before.manifest().endOffset());
        world.bucket().heal();
        world.runUntil(() -> broker.alarms().isRaised(StrayAlarm.NAME), LIMIT_MS, "the alarm");
        world.runFor(2_000);
        return before;
    }

    @Test
    void aLostStrayIsReportedAlthoughTheBucketLacksTheLogsRecordsToo() throws IOException {
        diverge();
        SimNode broker = world.broker(1);
        assertThat(broker.alarms().isRaised("log-begun-anew")).isFalse();

        world.bucket().keys(remote().directory()).forEach(world.bucket()::remove);
        write();

        assertThat(broker.alarms().isRaised("bucket-lacks-records")).isTrue();
        assertThat(broker.alarms().isRaised("log-begun-anew")).isTrue();
    }

    private StoredLog inBucket() {
        List<StoredLog> found =
                commands.strays().stream().filter(StoredLog::isInBucket).toList();
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    @Test
    void anAdoptionExchangesTheTwoHistories() throws IOException {
        BucketLog first = diverge();
        BucketLog second = remote();

        commands.adopt(inBucket());

        readUpTo("orders", first.manifest().endOffset());
        world.runUntil(() -> remote().segments().equals(first.segments()), LIMIT_MS, "the first history");
        world.runFor(1_000);
        assertThat(inBucket().endOffset()).isEqualTo(second.manifest().endOffset());

        // The replaced log has all its records in the bucket.
        commands.adopt(stray(StoredLog::continuesInBucket));

        readUpTo("orders", second.manifest().endOffset());
        assertThat(remote().segments()).isEqualTo(second.segments());
    }

    @Test
    void adoptingTheRecordsBehindAGapKeepsThoseBeforeIt() {
        begin(1);
        write();
        write();
        BucketLog before = remote();
        world.broker(1).kill();
        world.bucket().remove(before.directory() + "manifest.json");
        world.bucket().remove(before.keyOf(before.segments().get(1)));
        world.broker(1).start();
        world.runUntil(() -> world.broker(1).alarms().isRaised(StrayAlarm.NAME), LIMIT_MS, "the alarm");

        assertAdoptionKeepsTheOldest(inBucket(), before);
    }

    @Test
    void adoptingTheSegmentsBehindDamageKeepsTheBucketsOlderRecords() {
        begin(1);
        keepOnDisk();
        write();
        write();
        write();
        BucketLog before = remote();
        SimNode broker = world.broker(1);
        damageOldestSegment(broker);
        world.runUntil(() -> world.endOffset("orders", 0) == before.manifest().endOffset(), LIMIT_MS, "a leader");

        assertAdoptionKeepsTheOldest(stray(each -> each.startOffset() > 0), before);
    }

    @Test
    void adoptingTheReplacedLogAgainBringsItsStartBack() {
        begin(1);
        keepOnDisk();
        write();
        write();
        write();
        long uploaded = remote().manifest().endOffset();
        damageOldestSegment(world.broker(1));
        world.runUntil(() -> world.endOffset("orders", 0) == uploaded, LIMIT_MS, "a leader");
        write();
        long end = world.endOffset("orders", 0);
        commands.adopt(stray(each -> each.startOffset() > 0));
        commands.confirm();
        write();

        commands.adopt(stray(each -> each.continuesInBucket() && each.endOffset() == end));
        commands.confirm();
        world.runFor(2_000);

        assertThat(remote().manifest().startOffset()).isZero();
        readUpTo("orders", end);
    }

    private StoredLog stray(Predicate<StoredLog> wanted) {
        return commands.strays().stream().filter(wanted).findFirst().orElseThrow();
    }

    @Test
    void aFailoverRightAfterAnAdoptionKeepsTheBucketsOlderRecords() {
        begin(2);
        keepOnDisk();
        write();
        write();
        write();
        BucketLog before = remote();
        SimNode broker = world.broker(1);
        damageOldestSegment(broker);
        world.runUntil(() -> world.store().inSync(before.partition()).size() == 2, LIMIT_MS, "both replicas");
        StoredLog stray = stray(each -> each.startOffset() > 0);

        world.bucket().inject(BucketFault.FAILING, request -> request.kind().writes());
        commands.adopt(stray);
        world.runUntil(() -> world.store().inSync(before.partition()).size() == 2, LIMIT_MS, "the follower's copy");
        broker.hold();
        world.bucket().heal();
        write();
        broker.start();
        write();
        commands.confirm();
        write();

        assertThat(remote().manifest().startOffset()).isEqualTo(stray.startOffset());
        assertThat(world.bucket().keys())
                .contains(before.keyOf(before.segments().get(0)));
        assertThat(inBucket().startOffset()).isZero();
    }

    private void damageOldestSegment(SimNode broker) {
        broker.kill();
        String oldest = broker.disk().paths().stream()
                .filter(path -> path.startsWith("orders-0/") && path.endsWith(".log"))
                .sorted()
                .findFirst()
                .orElseThrow();
        byte[] bytes = broker.disk().bytes(oldest).clone();
        bytes[bytes.length - 1] ^= 1;
        broker.disk().put(oldest, bytes);
        broker.disk().remove(OffsetCheckpoint.RECOVERY_POINTS);
        broker.start();
        world.runUntil(() -> broker.alarms().isRaised(StrayAlarm.NAME), LIMIT_MS, "the alarm");
    }

    private void assertAdoptionKeepsTheOldest(StoredLog stray, BucketLog before) {
        commands.adopt(stray);
        commands.confirm();
        write();

        assertThat(remote().manifest().startOffset()).isPositive().isEqualTo(stray.startOffset());
        assertThat(world.bucket().keys())
                .contains(before.keyOf(before.segments().get(0)));
        assertThat(inBucket().startOffset()).isZero();

        long end = inBucket().endOffset();
        commands.adopt(inBucket());
        world.runFor(2_000);
        assertThat(remote().manifest().startOffset()).isZero();
        readUpTo("orders", end);
    }

    @Test
    void aStrayOutlivesRetentionUntilItIsDiscarded() throws IOException {
        diverge();
        world.operator().configure("orders", "retention.ms", "1");
        world.runFor(3_000);
        assertThat(remote().segments()).isEmpty();
        StoredLog stray = inBucket();

        commands.ask(admin -> admin.strays().discard(stray));

        assertThat(world.bucket().keys(remote().directory()))
                .singleElement()
                .asString()
                .endsWith("manifest.json");
        assertThat(world.broker(1).alarms().isRaised(StrayAlarm.NAME)).isFalse();
    }

    @Test
    void theObjectsAloneBringAPartitionBack() {
        begin(1);
        BucketLog before = remote();
        world.broker(1).kill();
        world.broker(1).loseDisk(0);
        world.bucket().remove(before.directory() + "manifest.json");

        world.broker(1).start();

        readUpTo("orders", before.manifest().endOffset());
        assertThat(remote().keys()).isEqualTo(before.keys());
    }

    @Test
    void anObjectThatIsPutBackBelowARebuiltStartIsAStray() {
        begin(1);
        write();
        BucketLog before = remote();
        String key = before.keyOf(before.segments().get(0));
        byte[] object = world.bucket().bytes(key);
        world.broker(1).kill();
        world.broker(1).loseDisk(0);
        world.bucket().remove(before.directory() + "manifest.json");
        world.bucket().remove(key);
        world.broker(1).start();
        world.runFor(20_000);

        world.bucket().put(key, object);
        world.broker(1).restart();
        world.runFor(20_000);

        assertThat(inBucket().startOffset()).isZero();
    }

    @Test
    void aFollowerUploadsWhatTheBucketHasLostBeforeItSkipsAhead() {
        begin(2);
        SimNode follower = world.broker(3 - world.store().leader(remote().partition()));
        List<String> older = world.bucket().keys(Bucket.TOPICS);
        world.bucket().inject(BucketFault.FAILING, request -> request.process().startsWith("b" + follower.id()));
        write();
        follower.hold();
        List<String> lost = world.bucket().keys(Bucket.TOPICS).stream()
                .filter(key -> key.endsWith(".log") && !older.contains(key))
                .toList();
        write();
        lost.forEach(world.bucket()::remove);
        world.bucket().heal();

        follower.ensureRunning();

        world.runUntil(() -> world.store().inSync(remote().partition()).size() == 2, LIMIT_MS, "the follower");
        assertThat(lost).isNotEmpty().allMatch(world.bucket()::has);
        assertThat(commands.strays()).isEmpty();
    }

    @Test
    void anAuditRaisesTheAlarmOfAnIdlePartitionBeforeTheNextLook() {
        begin(1);
        world.bucket().keys(Bucket.TOPICS).forEach(world.bucket()::remove);

        commands.ask(admin -> admin.audits().start(1, Set.of(), false));
        world.runFor(300);

        assertThat(world.broker(1).alarms().isRaised(TierAlarms.LOST)).isTrue();
    }

    private void keepOnDisk() {
        world.operator().configure("orders", "local.retention.ms", "600000");
        world.operator().configure("orders", "local.retention.bytes", "1000000");
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the setting");
    }

    private void awaitBothInSync() {
        world.runUntil(() -> world.store().inSync(remote().partition()).size() == 2, LIMIT_MS, "both replicas");
    }

    @Test
    void aManifestThatIsOneUploadBehindLosesNothingWithAllDisks() {
        begin(2);
        String key = remote().directory() + "manifest.json";
        byte[] old = world.bucket().bytes(key);
        long oldEnd = remote().manifest().endOffset();
        SimWriter writer = world.writer("orders", 1, SimWriter.Acks.ALL).unchecked();
        world.runUntil(() -> remote().manifest().endOffset() > oldEnd, LIMIT_MS, "an upload");
        writer.finish();
        List<Long> uploaded =
                remote().segments().stream().map(RemoteSegment::crc32c).toList();
        world.brokers().forEach(SimNode::kill);
        world.brokers().forEach(node -> node.loseDisk(0));
        world.bucket().put(key, old);

        world.brokers().forEach(SimNode::start);
        world.runFor(20_000);
        commands.restore("orders", false);
        world.runFor(10_000);

        assertThat(remote().segments()).map(RemoteSegment::crc32c).containsAll(uploaded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"follows", "lags", "leaves", "is rebuilt again"})
    void aReturningReplicaKeepsTheRecordsBelowARebuiltStart(String kind) {
        begin(2);
        keepOnDisk();
        int lost = remote().segments().size() + 1;
        write();
        write();
        BucketLog before = remote();
        world.broker(1).hold();
        world.runFor(20_000);
        world.broker(2).hold();
        world.broker(1).loseDisk(0);
        world.bucket().remove(before.directory() + "manifest.json");
        before.segments().subList(0, lost).forEach(each -> world.bucket().remove(before.keyOf(each)));
        world.broker(1).start();
        world.runFor(20_000);
        world.broker(1).kill();
        world.broker(1).start();
        world.runFor(20_000);
        commands.ask(admin -> admin.partitions().elect(List.of(before.partition()), true));
        world.runUntil(() -> world.endOffset("orders", 0) == before.manifest().endOffset(), LIMIT_MS, "a leader");
        if (kind.equals("lags")) {
            world.operator().configure("orders", "local.retention.bytes", "1");
            write();
            write();
            keepOnDisk();
        } else if (kind.equals("is rebuilt again")) {
            world.runFor(2_000);
            world.bucket().remove(before.directory() + "manifest.json");
            world.broker(1).restart();
            world.runFor(20_000);
        } else if (kind.equals("leaves")) {
            world.operator().reassign(before.partition(), List.of(1));
            world.runFor(2_000);
        }

        world.broker(2).start();
        world.runFor(20_000);

        assertThat(commands.strays())
                .singleElement()
                .matches(
                        each -> each.startOffset() < before.segments().get(lost).baseOffset());
    }

    @Test
    void aCompleteReplicaFollowsAnOrderAfterAnUncleanElection() {
        begin(2);
        keepOnDisk();
        write();
        write();
        BucketLog before = remote();
        long start = before.manifest().endOffset() - 1;
        world.broker(1).hold();
        world.runFor(20_000);
        world.broker(2).hold();
        world.broker(1).start();
        world.runFor(20_000);
        commands.ask(admin -> admin.partitions().elect(List.of(before.partition()), true));
        world.operator().deleteRecords(before.partition(), start);
        world.runUntil(() -> remote().manifest().startOffset() == start, LIMIT_MS, "the deletion");

        world.broker(2).start();
        world.runFor(20_000);

        assertThat(commands.strays()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailoverRightAfterAnAdoptionKeepsAStartBeforeTheManifests(boolean isConfirmedAtOnce) {
        begin(2);
        write();
        write();
        BucketLog before = remote();
        world.brokers().forEach(SimNode::kill);
        world.bucket().remove(before.directory() + "manifest.json");
        world.bucket().remove(before.keyOf(before.segments().get(1)));
        world.brokers().forEach(SimNode::start);
        world.runFor(30_000);
        commands.adopt(inBucket());
        commands.confirm();
        write();
        StoredLog oldest = inBucket();
        assertThat(remote().manifest().startOffset()).isPositive();

        world.bucket().inject(BucketFault.FAILING, request -> request.kind().writes());
        commands.adopt(oldest);
        awaitBothInSync();
        if (isConfirmedAtOnce) {
            commands.confirm();
        }
        world.broker(world.store().leader(before.partition())).hold();
        world.bucket().heal();
        write();

        assertThat(remote().manifest().startOffset()).isZero();
        readUpTo("orders", world.endOffset("orders", 0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMoveKeepsTheOnlyCopyOfALostObject(boolean isCached) {
        begin(2);
        keepOnDisk();
        write();
        BucketLog before = remote();
        world.operator().reassign(before.partition(), List.of(1));
        world.runFor(3_000);
        world.operator().reassign(before.partition(), List.of(2, 1));
        awaitBothInSync();
        world.broker(1).restart();
        world.runFor(20_000);
        assertThat(world.store().leader(before.partition())).isEqualTo(2);
        if (isCached) {
            readUpTo("orders", before.manifest().endOffset());
        }
        String key = before.keyOf(before.segments().get(before.segments().size() - 1));
        byte[] object = world.bucket().bytes(key);
        world.bucket().remove(key);

        world.operator().reassign(before.partition(), List.of(2));
        world.runFor(20_000);
        assertThat(world.broker(1).disk().paths()).anyMatch(path -> path.startsWith("orders-0/"));

        world.bucket().put(key, object);
        world.runFor(30_000);
        assertThat(world.broker(1).disk().paths()).noneMatch(path -> path.startsWith("orders-0/"));
    }
}
