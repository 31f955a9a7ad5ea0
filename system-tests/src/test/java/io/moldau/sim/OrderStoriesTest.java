package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Partition;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.client.SimMover;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oldest records of a partition go on an order, and never because one replica has lost files. */
@NullUnmarked
@ExtendWith(QuietLog.class)
class OrderStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition ORDERS = new TopicPartition(TOPIC, 0);
    private static final String DIRECTORY = "orders-0/";
    private static final Map<String, String> BROKERS = Map.of(
            "log.segment.bytes", "1024",
            "log.retention.check.interval.ms", "200",
            "log.segment.delete.delay.ms", "500",
            "min.insync.replicas", "1");

    private final World world = new World(1);
    private SimWriter writer;

    /** The leader at the end of the writes; it leads again after {@link #stopAll}. */
    private SimNode first;

    private SimNode second;

    private void plain(String retentionMs) {
        world.addBrokers(3, BROKERS);
        world.operator().createTopic(TOPIC, 1, Map.of("retention.ms", retentionMs));
        write();
    }

    private void tiered(String localBytes) {
        world.addTieredBrokers(3, BROKERS);
        world.createTieredTopic(TOPIC, 1, Map.of("local.retention.bytes", localBytes));
        write();
    }

    private void write() {
        until(world.operator()::isDone, "the topic");
        world.invariants().suspend(ORDERS);
        writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).unchecked();
        until(() -> writer.acknowledged() > 100, "records");
        writer.finish();
        until(writer::isDone, "the last record");
        world.runFor(2_000);
        first = world.broker(world.store().leader(ORDERS));
        second = world.broker(first.id() % 3 + 1);
    }

    private void until(BooleanSupplier condition, String what) {
        world.runUntil(condition, 60_000, what);
    }

    private void untilAll(Predicate<Log> condition, String what) {
        until(() -> world.brokers().stream().map(this::log).allMatch(log -> log != null && condition.test(log)), what);
    }

    private Log log(SimNode node) {
        return world.timeline().observe(() -> {
            Broker broker = node.broker();
            Partition found =
                    broker == null ? null : broker.partitions().shardOf(ORDERS).find(ORDERS);
            return found == null ? null : found.log();
        });
    }

    private void stop(SimNode node) {
        node.stop();
        until(() -> !node.isRunning(), "a clean stop");
    }

    private void stopAll() {
        world.brokers().stream()
                .filter(node -> !node.equals(first) && node.isRunning())
                .forEach(this::stop);
        stop(first);
    }

    private void startAll() {
        world.brokers().forEach(SimNode::ensureRunning);
        world.runFor(10_000);
        assertThat(world.store().leader(ORDERS)).isEqualTo(first.id());
    }

    private static List<Long> bases(SimNode node) {
        return node.disk().paths().stream()
                .filter(path -> path.startsWith(DIRECTORY) && path.endsWith(SegmentFiles.LOG))
                .map(path -> Long.valueOf(path.substring(DIRECTORY.length(), DIRECTORY.length() + 20)))
                .sorted()
                .toList();
    }

    /** Returns the offset of the first segment that is left. */
    private static long removeOldest(SimNode node, int segments) {
        for (long base : bases(node).subList(0, segments)) {
            node.disk().paths().stream()
                    .filter(path -> path.startsWith(DIRECTORY + SegmentFiles.name(base, "")))
                    .toList()
                    .forEach(node.disk()::remove);
        }
        return bases(node).get(0);
    }

    /** What Kafka, or a release up to 0.7.0, does when it opens a log: nothing shows the earlier start afterwards. */
    private static void runOtherRelease(SimNode node) {
        SimDisk disk = node.disk();
        String path = DIRECTORY + LeaderEpochFile.NAME;
        long start = bases(node).get(0);
        TreeMap<Long, String> epochs = new TreeMap<>();
        new String(disk.bytes(path), UTF_8)
                .lines()
                .skip(2)
                .map(line -> line.split(" "))
                .forEach(fields -> epochs.put(Math.max(start, Long.parseLong(fields[1])), fields[0]));
        var text = new StringBuilder("0\n" + epochs.size() + "\n");
        epochs.forEach((offset, epoch) -> text.append(epoch + " " + offset + "\n"));
        disk.put(path, text.toString().getBytes(UTF_8));
        disk.remove(OffsetCheckpoint.LOG_START_OFFSETS);
    }

    private void deleteRecords(long offset) {
        world.operator().deleteRecords(ORDERS, offset);
        until(world.operator()::isDone, "DeleteRecords");
    }

    private List<String> alarms() {
        return world.brokers().stream()
                .flatMap(node -> node.alarms().raised().stream())
                .map(Alarm::name)
                .distinct()
                .toList();
    }

    private long objects() {
        return world.bucket().keys("").stream()
                .filter(key -> key.endsWith(".log"))
                .count();
    }

    private void assertQuietFrom(long start) {
        untilAll(
                log -> log.logStartOffset() == start
                        && log.integrity().quarantine().damaged().isEmpty(),
                "whole logs from offset " + start);
        world.runFor(2_000);
        assertThat(alarms()).isEmpty();
        assertThat(world.brokers().stream().flatMap(node -> node.disk().paths().stream()))
                .noneMatch(path -> path.contains("-stray"));
    }

    private void assertWhole() {
        assertQuietFrom(0);
        SimReader reader = world.reader(TOPIC, 1);
        until(() -> reader.nextOffset(0) >= writer.acknowledgedEnd(0), "all records are read");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderWithoutItsOldestSegmentsCopiesThemFromTheOthers(boolean withoutCheckpoints) {
        plain("-1");
        long bytes = log(first).sizeInBytes();
        stopAll();
        removeOldest(first, 2);
        if (withoutCheckpoints) {
            first.disk().remove(OffsetCheckpoint.LOG_START_OFFSETS);
            first.disk().remove(OffsetCheckpoint.RECOVERY_POINTS);
            first.disk().remove(OffsetCheckpoint.HIGH_WATERMARKS);
        }
        startAll();
        assertWhole();
        untilAll(log -> log.sizeInBytes() == bytes, "equal logs");
    }

    @Test
    void aFollowerThatLosesItsOldestSegmentAboveTheRecoveryPointCopiesIt() {
        plain("604800000");
        long bytes = log(second).sizeInBytes();
        second.crash();
        second.disk().remove(OffsetCheckpoint.RECOVERY_POINTS);
        second.disk().remove(DIRECTORY + LeaderEpochFile.NAME);
        second.disk().remove(DIRECTORY + SegmentFiles.name(0, SegmentFiles.LOG));
        startAll();
        assertWhole();
        assertThat(log(second).sizeInBytes()).isEqualTo(bytes);
    }

    @Test
    void recordsThatNoReplicaHasAreNamedUntilTheyAreDeleted() {
        plain("-1");
        stopAll();
        long left = 0;
        for (SimNode node : world.brokers()) {
            left = Math.max(left, removeOldest(node, 1));
        }
        startAll();
        assertThat(alarms()).containsExactly("oldest-records-missing");
        deleteRecords(left);
        assertQuietFrom(left);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "604800000"})
    void followersKeepWhatTheLeaderLacksWithoutAnOrder(String retentionMs) {
        plain(retentionMs);
        stopAll();
        long left = removeOldest(first, 3);
        runOtherRelease(first);
        startAll();
        assertThat(bases(second)).startsWith(0L);
        assertThat(log(second).logStartOffset()).isZero();
        assertThat(alarms()).containsExactly("leader-starts-later");

        deleteRecords(left);
        assertQuietFrom(left);
        assertThat(bases(second)).doesNotContain(0L);
    }

    @Test
    void theFirstUploadMakesNoOrderOfAShortLeadersStart() {
        world.addTieredBrokers(3, BROKERS);
        world.operator().createTopic(TOPIC, 1, Map.of("retention.ms", "-1"));
        write();
        stopAll();
        removeOldest(first, 3);
        runOtherRelease(first);
        startAll();
        world.createTieredTopic("other", 1, Map.of());

        world.operator().configure(TOPIC, TopicTiering.ENABLE, "true");
        world.runFor(5_000);

        assertThat(bases(second)).startsWith(0L);
        stop(first);
        until(() -> objects() > 3, "the uploads of a whole log");
        first.ensureRunning();
        assertWhole();
    }

    @Test
    void theShortLeaderCopiesTheRecordsOnceItFollows() {
        plain("-1");
        long bytes = log(first).sizeInBytes();
        stopAll();
        removeOldest(first, 3);
        runOtherRelease(first);
        startAll();
        stop(first);
        first.ensureRunning();
        assertWhole();
        assertThat(log(first).sizeInBytes()).isEqualTo(bytes);
    }

    @Test
    void aLogThatEndsBelowAnUnexplainedStartIsSetAsideAndItsCopyExplainsNothing() {
        plain("-1");
        stop(second);
        write();
        second = world.brokers().stream()
                .filter(node -> !node.isRunning())
                .findFirst()
                .orElseThrow();
        stopAll();
        long left = removeOldest(first, bases(first).size() - 2);
        runOtherRelease(first);
        startAll();
        assertThat(second.disk().paths()).anyMatch(path -> path.contains("-stray/" + SegmentFiles.name(0, ".log")));
        assertThat(log(second).logStartOffset()).isEqualTo(left);

        SimNode third = world.broker(6 - first.id() - second.id());
        world.operator().reassign(ORDERS, List.of(second.id(), third.id()));
        until(() -> world.store().leader(ORDERS) == second.id(), "the copy leads");
        world.runFor(3_000);
        assertThat(bases(third)).startsWith(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatWasDownDuringDeleteRecordsDeletesThem(boolean all) {
        plain("-1");
        stop(second);
        write();
        long start = all ? writer.acknowledgedEnd(0) : 50;
        deleteRecords(start);
        world.runFor(2_000);
        stopAll();
        startAll();
        assertQuietFrom(start);
        world.brokers().forEach(node -> assertThat(bases(node)).doesNotContain(0L));
    }

    @Test
    void anOldCheckpointAfterDeleteRecordsRaisesNothing() {
        plain("-1");
        deleteRecords(10);
        SimDisk.Copy old = first.disk().copy(OffsetCheckpoint.LOG_START_OFFSETS);
        long start = bases(first).get(4);
        deleteRecords(start);
        world.runFor(2_000);
        stopAll();
        first.disk().restore(old);
        startAll();
        assertQuietFrom(start);
    }

    @Test
    void theRetentionOfAnotherReleaseRaisesNothing() {
        plain("-1");
        world.operator().configure(TOPIC, "retention.bytes", "3000");
        untilAll(log -> log.logStartOffset() > 0, "retention");
        world.runFor(2_000);
        long start = log(first).logStartOffset();
        stopAll();
        world.brokers().forEach(node -> node.disk().remove(OffsetCheckpoint.LOG_START_OFFSETS));
        startAll();
        assertQuietFrom(start);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void uploadedSegmentsThatAreRemovedByHandStayInTheBucket(boolean otherRelease) {
        tiered("1000000");
        long objects = objects();
        stopAll();
        removeOldest(first, 2);
        if (otherRelease) {
            runOtherRelease(first);
        }
        startAll();
        assertThat(objects()).isGreaterThanOrEqualTo(objects);
        assertWhole();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "removed",
                "old",
                "removed, and another release",
                "a start adopted by another release",
                "removed, and a start adopted by another release",
                "removed with the topic id, and a start adopted by another release"
            })
    void aLogFindsTheBucketsRecordsWhateverBecameOfItsTierFile(String mistake) {
        tiered("1");
        SimDisk.Copy old = first.disk().copy(DIRECTORY + TierFile.NAME);
        write();
        long objects = objects();
        stopAll();
        if (mistake.equals("old")) {
            first.disk().restore(old);
        } else if (mistake.startsWith("removed")) {
            first.disk().remove(DIRECTORY + TierFile.NAME);
        }
        if (mistake.contains("topic id")) {
            first.disk().remove(DIRECTORY + PartitionMetadataFile.NAME);
        }
        if (mistake.contains("another release")) {
            runOtherRelease(first);
        }
        if (mistake.contains("adopted")) {
            String entry = "0\n1\norders 0 " + bases(first).get(0) + "\n";
            first.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, entry.getBytes(UTF_8));
        }
        startAll();
        assertThat(objects()).isGreaterThanOrEqualTo(objects);
        assertWhole();
    }

    @Test
    void aStartThatAnotherReleaseHasAdoptedIsNoOrderForALogThatHasNeverLeftRecordsToTheBucket() {
        tiered("1000000");
        long objects = objects();
        stopAll();
        long start = removeOldest(first, 2) + 1;
        runOtherRelease(first);
        first.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, ("0\n1\norders 0 " + start + "\n").getBytes(UTF_8));
        world.bucket().inject(BucketFault.FAILING);
        startAll();
        stopAll();
        world.bucket().heal();

        startAll();
        stopAll();
        startAll();

        assertThat(objects()).isGreaterThanOrEqualTo(objects);
        assertWhole();
    }

    @Test
    void recordsThatAnEarlierReleaseHasDeletedFromATieredTopicStayDeleted() {
        tiered("1000000");
        deleteRecords(61);
        world.runFor(2_000);
        stopAll();
        world.brokers()
                .forEach(node ->
                        node.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, "0\n1\norders 0 61\n".getBytes(UTF_8)));

        startAll();

        assertQuietFrom(61);
        untilAll(log -> log.orderedStartOffset() == 61, "the manifest's order");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOrderThatTheBucketHasMissedHoldsAfterAMoveOrALostTopicId(boolean moves) {
        var settings = new TreeMap<>(BROKERS);
        settings.put("log.dirs", "/a,/b");
        world.addTieredBrokers(3, settings);
        world.createTieredTopic(TOPIC, 1, Map.of("local.retention.bytes", "1000000"));
        write();
        deleteRecords(20);
        world.runFor(2_000);
        stopAll();
        if (moves) {
            first.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, "0\n1\norders 0 20\n".getBytes(UTF_8));
        } else {
            first.disk().remove(DIRECTORY + PartitionMetadataFile.NAME);
        }
        world.bucket().inject(BucketFault.FAILING);
        startAll();
        if (moves) {
            new SimMover(world, first.id()).move(List.of(ORDERS), first.disk(1).name(), 10_000_000);
            until(() -> bases(first).isEmpty(), "the move");
        }

        deleteRecords(61);
        stopAll();
        world.bucket().heal();
        startAll();

        assertQuietFrom(61);
    }

    @Test
    void withoutABucketTheStartOfAnEarlierReleaseIsAnOrder() {
        plain("-1");
        world.operator().configure(TOPIC, TopicTiering.ENABLE, "false");
        stop(second);
        deleteRecords(61);
        stopAll();
        first.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, "0\n1\norders 0 61\n".getBytes(UTF_8));

        startAll();

        assertQuietFrom(61);
    }

    @Test
    void theEndOfTieringRecallsWhatAShortLeaderLacks() {
        tiered("1");
        world.operator().configure(TOPIC, TopicTiering.ENABLE, "false");
        world.bucket().inject(BucketFault.FAILING);
        until(world.operator()::isDone, "the setting");
        stopAll();
        first.disk().remove(DIRECTORY + TierFile.NAME);
        runOtherRelease(first);
        world.bucket().heal();
        startAll();
        untilAll(log -> log.localStartOffset() == 0, "all records on all disks");
        assertWhole();
    }

    @Test
    void deletedRecordsDoNotReturnFromABucketThatHasMissedTheOrder() {
        tiered("1");
        world.bucket().inject(BucketFault.FAILING);
        long end = writer.acknowledgedEnd(0);
        deleteRecords(end);
        world.brokers().forEach(SimNode::crash);
        world.bucket().heal();
        world.brokers().forEach(SimNode::ensureRunning);
        until(() -> objects() == 0, "an empty bucket");
        untilAll(log -> log.logStartOffset() == end, "the ordered start");
    }

    @Test
    void theCheckpointOfAnEarlierTopicIsNoOrder() {
        plain("-1");
        deleteRecords(60);
        byte[] checkpoint = first.disk().bytes(OffsetCheckpoint.LOG_START_OFFSETS);
        String id = String.valueOf(world.store().topicId(TOPIC));
        world.operator().deleteTopic(TOPIC);
        world.runFor(5_000);
        world.operator().createTopic(TOPIC, 1, Map.of("retention.ms", "-1"));
        write();
        stopAll();
        first.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, checkpoint);
        startAll();
        assertQuietFrom(0);
        assertThat(new String(checkpoint, UTF_8)).isEqualTo("0\n2\norders 0 60\norders@" + id + " 0 60\n");
    }
}
