package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each rule of tiered storage is broken on purpose, and objects. */
@ExtendWith(QuietLog.class)
class TierRulesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int LIMIT_MS = 30_000;

    private final World world = new World(1);
    private final SimObjectStore bucket = world.bucket();
    private final TierRules rules = new TierRules(world, -1);
    private SimWriter writer;
    private BucketLog log;

    @BeforeEach
    void uploadSomeSegments() {
        world.addTieredBrokers(1, Map.of("default.replication.factor", "1", "min.insync.replicas", "1"));
        world.records().keep(ORDERS.topic());
        world.createTieredTopic(ORDERS.topic(), 1, Map.of());
        writer = world.writer(ORDERS.topic(), 1, SimWriter.Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 80, LIMIT_MS, "some records");
        world.runFor(500);
        bucket.inject(BucketFault.HELD);
        world.runFor(50);
        log = BucketLog.all(bucket).get(0);
    }

    private static void assertObjects(Rule rule, Runnable action) {
        assertThatExceptionOfType(BrokenRuleError.class)
                .isThrownBy(action::run)
                .satisfies(broken -> assertThat(broken.rule()).isEqualTo(rule));
    }

    private void assertObjectsSoon(Rule rule) {
        assertObjects(rule, () -> world.runFor(200));
    }

    private void assertUnsettled(Rule rule) {
        assertThat(rules.unsettled())
                .isNotNull()
                .extracting(BrokenRuleError::rule)
                .isEqualTo(rule);
    }

    private void rewrite(int generations, int epochs, long start, List<RemoteSegment> segments) {
        Manifest old = log.manifest();
        Manifest next = new Manifest(
                old.version(),
                old.kind(),
                old.clusterId(),
                old.generation() + generations,
                old.leaderEpoch() + epochs,
                start,
                old.endOffset(),
                old.epochs(),
                List.of(),
                segments,
                List.of(),
                false,
                0,
                0);
        bucket.put(log.directory() + RemotePartition.MANIFEST, BucketJson.write(next));
    }

    @Test
    void aListedObjectThatIsMissing() {
        bucket.remove(log.keyOf(log.segments().get(0)));

        assertObjects(Rule.ACKNOWLEDGED_ON_DISK, world.records()::requireOnDisk);
        assertObjectsSoon(Rule.MANIFEST_IS_WHOLE);
    }

    @Test
    void aGap() {
        List<RemoteSegment> segments = new ArrayList<>(log.segments());
        segments.remove(1);
        rewrite(1, 0, 0, segments);

        assertObjectsSoon(Rule.MANIFEST_IS_WHOLE);
    }

    @Test
    void anOverlap() {
        List<RemoteSegment> segments = new ArrayList<>(log.segments());
        segments.add(1, segments.get(1));
        rewrite(1, 0, 0, segments);

        assertObjectsSoon(Rule.MANIFEST_IS_WHOLE);
    }

    @Test
    void anEarlierGeneration() {
        rewrite(-1, 0, 0, log.segments());

        assertObjectsSoon(Rule.MANIFEST_RISES);
    }

    @Test
    void anEarlierEpoch() {
        rewrite(1, -1, 0, log.segments());

        assertObjectsSoon(Rule.MANIFEST_RISES);
    }

    @Test
    void aBatchOfAnotherLeader() {
        List<RemoteSegment> segments = new ArrayList<>(log.segments());
        RemoteSegment first = segments.get(0);
        byte[] bytes = bucket.bytes(log.keyOf(first)).clone();
        ByteBuffer.wrap(bytes).putInt(Long.BYTES + Integer.BYTES, 7);
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        segments.set(
                0,
                new RemoteSegment(
                        first.name(),
                        0,
                        first.endOffset(),
                        bytes.length,
                        first.maxTimestampMs(),
                        first.lastAppendMs(),
                        crc.getValue(),
                        0,
                        List.of()));
        bucket.put(log.keyOf(first), bytes);
        rewrite(1, 0, 0, segments);

        assertObjectsSoon(Rule.UPLOADED_IS_COMMITTED);
    }

    @Test
    void aReplicaWhoseOlderRecordsNoManifestLists() {
        bucket.remove(log.directory() + RemotePartition.MANIFEST);

        assertObjectsSoon(Rule.BUCKET_HAS_THE_REST);
    }

    @Test
    void aStartThatNoLimitExplains() {
        rewrite(1, 0, log.segments().get(0).endOffset(), log.segments());

        assertObjectsSoon(Rule.RETENTION_KEEPS_LIMITS);
    }

    @Test
    void whatIsLeftAtTheEnd() {
        world.runFor(1_000);
        writer.finish();
        assertUnsettled(Rule.SEALED_IS_UPLOADED);

        bucket.heal();
        world.runUntil(writer::isDone, LIMIT_MS, "every write has a result");
        rules.awaitSettled();
        bucket.put(log.directory() + "orphan.log", new byte[1]);
        assertUnsettled(Rule.NO_ORPHAN_STAYS);

        bucket.remove(log.directory() + "orphan.log");
        bucket.begin(log.directory() + "unfinished.log");
        assertUnsettled(Rule.NO_ORPHAN_STAYS);

        bucket.inject(BucketFault.HELD);
        world.operator().configure(ORDERS.topic(), TopicTiering.ENABLE, "false");
        world.runUntil(world.operator()::isDone, LIMIT_MS, world.operator());
        assertUnsettled(Rule.RECORDS_RETURN);
    }

    @Test
    void aWriterThatWaits() {
        TieredRun.requireWritesWithoutBucket(world, writer);
        writer.finish();

        assertObjects(Rule.BUCKET_DELAYS_NO_WRITE, () -> TieredRun.requireWritesWithoutBucket(world, writer));
    }
}
