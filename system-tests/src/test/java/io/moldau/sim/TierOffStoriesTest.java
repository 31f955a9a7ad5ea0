package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.JobState;
import io.moldau.broker.jobs.JobStatus;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.client.SimMover;
import io.moldau.sim.client.SimOperator;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.disk.SimDisk;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A tiered topic on three simulated brokers stops being tiered, or is deleted. */
@NullUnmarked
@ExtendWith(QuietLog.class)
class TierOffStoriesTest {

    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int LIMIT_MS = 60_000;

    private World world;
    private SimObjectStore bucket;
    private String directory;
    private SimWriter writer;

    private void start(long seed, Map<String, String> settings) {
        world = new World(seed);
        bucket = world.bucket();
        world.addTieredBrokers(3, Map.of("log.segment.bytes", "1024", "log.dirs", "/data1,/data2"));
        create(settings);
        writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL);
    }

    private void create(Map<String, String> settings) {
        world.createTieredTopic(TOPIC, 1, settings);
        until(() -> world.brokers().stream().allMatch(node -> log(node) != null), "the logs");
        directory = Bucket.directoryOf(TOPIC, log(world.broker(1)).topicId());
    }

    /** Every replica has left many segments to the bucket, and the writer goes on. */
    private void tier(long seed) {
        start(seed, Map.of());
        untilAll(log -> log.localStartOffset() > 80, "remote records");
    }

    private void tierAndRest() {
        tier(1);
        writer.finish();
        until(writer::isDone, "the last records");
        untilAll(log -> log.segmentCount() == 1, "the last uploads");
        world.runFor(1_000);
    }

    private Log log(SimNode node) {
        return world.timeline().observe(() -> {
            Broker broker = node.broker();
            Partition found = broker == null
                    ? null
                    : broker.partitions().shardOf(PARTITION).find(PARTITION);
            return found == null ? null : found.log();
        });
    }

    private SimNode leader() {
        return world.brokers().stream()
                .filter(node -> world.replicas().isLatestLeader(node.id(), PARTITION))
                .findFirst()
                .orElseThrow();
    }

    private SimNode follower() {
        return world.broker(leader().id() % 3 + 1);
    }

    private void until(BooleanSupplier condition, String what) {
        world.runUntil(condition, LIMIT_MS, what);
    }

    private void untilAll(Predicate<Log> condition, String what) {
        until(() -> world.brokers().stream().map(this::log).allMatch(log -> log != null && condition.test(log)), what);
    }

    private void operate(Consumer<SimOperator> request) {
        request.accept(world.operator());
        until(world.operator()::isDone, "the operator");
    }

    private void set(String key, String value) {
        operate(operator -> operator.configure(TOPIC, key, value));
    }

    private List<String> segments() {
        return bucket.keys(directory).stream()
                .filter(key -> key.contains("-g") && !key.endsWith("manifest.json") && !key.endsWith("topic.json"))
                .toList();
    }

    private Manifest manifest() {
        return BucketJson.read("", bucket.bytes(directory + "0/manifest.json"), Manifest.class, Manifest.VERSION);
    }

    private void untilReleased(long start) {
        until(() -> segments().isEmpty() && bucket.unfinished().isEmpty(), "an empty directory");
        untilAll(log -> log.localStartOffset() == start && !log.tier().isMarked(), "all records on all disks");
        assertThat(List.of(manifest().startOffset(), manifest().endOffset())).containsOnly(start);
    }

    private void readAll() {
        writer.finish();
        world.runFor(500);
        SimReader reader = world.reader(TOPIC, 1);
        until(() -> reader.nextOffset(0) >= writer.acknowledgedEnd(0), "all records are read");
        world.reviewEnd();
    }

    private List<JobStatus> jobs(SimNode node) {
        List<List<JobStatus>> answers = new ArrayList<>();
        node.broker().jobs().describe(answers::add);
        until(() -> !answers.isEmpty(), "the jobs");
        return answers.get(0).stream()
                .filter(job -> job.kind() == JobKind.RECALL)
                .toList();
    }

    private List<String> obstacles(SimNode node) {
        return jobs(node).stream()
                .filter(job -> job.progress().state() == JobState.RUNNING)
                .flatMap(job -> job.tasks().stream())
                .map(task -> task.attempts().get(task.attempts().size() - 1).message())
                .toList();
    }

    @Test
    void theObjectsGoOnceTheWritersTokenIsReadableAgain() {
        tierAndRest();
        bucket.inject(BucketFault.FAILING, request -> request.key().startsWith("writers/"));
        world.runFor(20_000);
        set(TopicTiering.ENABLE, "false");
        untilAll(log -> log.localStartOffset() == 0, "all records on all disks");
        world.runFor(5_000);
        assertThat(segments()).isNotEmpty();

        bucket.heal();

        untilReleased(0);
    }

    @Test
    void theRecordsReturnBesideAProducerAndThenTheObjectsGo() {
        tier(1);
        set(TopicTiering.ENABLE, null);
        untilReleased(0);
        readAll();
        assertThat(jobs(leader()))
                .extracting(JobStatus::message)
                .containsExactly("the disk has all records", "the bucket no longer has the records");
        world.runFor(8_000); // one more sweep follows
        bucket.forgetRequests();
        world.runFor(8_000);
        assertThat(bucket.requests()).noneMatch(request -> request.key().startsWith(directory));

        set(TopicTiering.ENABLE, "true");
        untilAll(log -> log.localStartOffset() > 80, "remote records again");
        readAll();
    }

    @Test
    void theObjectsWaitForAReplicaThatIsAwayAlsoOverARestartOfTheOthers() {
        tierAndRest();
        SimNode away = follower();
        away.kill();
        List<String> before = segments();
        set(TopicTiering.ENABLE, null);
        world.runFor(8_000);
        assertThat(obstacles(leader())).containsExactly("broker " + away.id() + ": it is not live");
        for (SimNode node : world.brokers()) {
            if (node != away) {
                assertThat(log(node).tier().isMarked()).isFalse();
                node.restart();
                world.runFor(8_000);
            }
        }
        assertThat(segments()).isEqualTo(before);
        away.ensureRunning();
        untilReleased(0);
        readAll();
    }

    @Test
    void theObjectsOfRecordsThatNeverLeftTheDisksGoToo() {
        start(1, Map.of("local.retention.bytes", "-2"));
        until(() -> segments().size() > 10, "uploads");
        set(TopicTiering.ENABLE, "false");
        untilReleased(0);
        readAll();
    }

    @Test
    void aReplicaWithOlderSettingsKeepsTheObjects() {
        start(1, Map.of("local.retention.bytes", "-2"));
        until(() -> segments().size() > 10, "uploads");
        writer.finish();
        world.runFor(1_000);
        List<String> before = segments();
        SimNode stale = follower();
        TopicConfig tiered = log(stale).config();
        bucket.inject(BucketFault.HELD);
        set(TopicTiering.ENABLE, "false");
        untilAll(log -> !TopicTiering.of(log.config()).enabled(), "the settings");
        TopicConfig current = log(stale).config();
        stale.broker().partitions().configure(TOPIC, tiered);
        world.runFor(100);
        bucket.heal();
        world.runFor(3_000);
        assertThat(obstacles(leader()))
                .containsExactly("broker " + stale.id() + ": it has no confirmed settings that end the tiering");
        assertThat(segments()).isEqualTo(before);
        stale.broker().partitions().configure(TOPIC, current);
        untilReleased(0);
    }

    /** Tiering is off and every disk has all records; the write that empties the manifest has not arrived. */
    private Runnable holdTheEmptying() {
        Runnable arrive = bucket.inject(
                BucketFault.HELD,
                request -> request.is(BucketRequest.Kind.PUT_IF, "manifest")
                        && manifest().releasing());
        set(TopicTiering.ENABLE, "false");
        until(() -> bucket.held() == 1, "the write");
        return arrive;
    }

    @Test
    void onAgainWhileTheEmptyingIsDelayedLosesNothing() {
        tierAndRest();
        SimNode leader = leader();
        Runnable arrive = holdTheEmptying();
        set(TopicTiering.ENABLE, "true");
        world.runFor(1_000);
        bucket.inject(BucketFault.FAILING, request -> request.is(BucketRequest.Kind.UPLOAD, ".log"));
        arrive.run();
        until(() -> segments().isEmpty(), "the sweep");
        leader.kill();
        bucket.heal();
        world.runFor(8_000);
        SimReader reader = world.reader(TOPIC, 1);
        until(() -> reader.nextOffset(0) >= writer.acknowledgedEnd(0), "all records are read");
    }

    @Test
    void aManifestFromBeforeTheEmptyingProvesNothing() {
        start(1, Map.of("local.retention.bytes", "-2"));
        until(() -> segments().size() > 10, "uploads");
        writer.finish();
        world.runFor(1_000);
        SimNode slow = follower();
        Runnable answer = bucket.inject(
                BucketFault.HELD_ANSWER,
                request -> request.process().equals("b" + slow.id())
                        && request.key().endsWith("manifest.json"));
        set("local.retention.bytes", "1");
        until(() -> bucket.held() == 1, "the read");
        set(TopicTiering.ENABLE, "false");
        until(() -> segments().isEmpty(), "the sweep");
        bucket.inject(BucketFault.FAILING, request -> request.is(BucketRequest.Kind.UPLOAD, ".log"));
        set(TopicTiering.ENABLE, "true");
        untilAll(log -> TopicTiering.of(log.config()).enabled(), "the settings");
        answer.run();
        world.runFor(500);
        assertThat(log(slow).localStartOffset()).isZero();
    }

    @Test
    void aReplicaMovesToAnotherDiskDuringADownload() {
        tierAndRest();
        SimNode node = follower();
        SimDisk target = node.disk(log(node).dir().name().equals(node.disk(0).name()) ? 1 : 0);
        bucket.inject(BucketFault.HELD, request -> request.is(BucketRequest.Kind.DOWNLOAD, ".log"));
        set(TopicTiering.ENABLE, "false");
        until(() -> bucket.held() == 3, "the downloads");
        new SimMover(world, node.id()).move(List.of(PARTITION), target.name(), Long.MAX_VALUE);
        until(() -> log(node).dir().name().equals(target.name()), "the move");
        bucket.heal();
        untilReleased(0);
        LogDirMove.awaitEnd(world);
        assertThat(node.disks())
                .flatMap(SimDisk::paths)
                .noneMatch(path -> path.endsWith(".log" + SegmentFiles.TEMPORARY));
        readAll();
    }

    @Test
    void aRecallThatDoesNotFitSaysSoAndTakesNothing() {
        tierAndRest();
        SimNode full = follower();
        long border = log(full).localStartOffset();
        full.disks().forEach(disk -> disk.limitSpace(9L << 30));
        set(TopicTiering.ENABLE, "false");
        until(() -> !log(leader()).tier().isMarked(), "the leader's records");
        world.runFor(2_000);
        assertThat(obstacles(full))
                .singleElement()
                .asString()
                .matches(".* lacks 102. MiB: 1 MiB have to return, and 10240 MiB stay free");
        assertThat(obstacles(leader())).containsExactly("broker " + full.id() + ": its records have not returned yet");
        assertThat(log(full).localStartOffset()).isEqualTo(border);
        full.disks().forEach(SimDisk::heal);
        untilReleased(0);
    }

    @Test
    void aCancelledRecallPausesUntilTieringWasOnAgain() {
        tierAndRest();
        SimNode node = follower();
        long border = log(node).localStartOffset();
        bucket.slow(50);
        set(TopicTiering.ENABLE, "false");
        until(() -> log(node).localStartOffset() < border, "a first segment");
        node.broker()
                .jobs()
                .cancel(
                        jobs(node).get(0).id(),
                        "enough",
                        refusal -> assertThat(refusal).isEmpty());
        world.runFor(8_000);
        assertThat(log(node).localStartOffset()).isBetween(1L, border - 1);
        set(TopicTiering.ENABLE, "true");
        untilAll(log -> log.localStartOffset() >= border, "the records leave again");
        set(TopicTiering.ENABLE, "false");
        untilReleased(0);
        readAll();
    }

    @Test
    void retentionGoesOnMeanwhile() {
        tierAndRest();
        world.timeline().afterEachEvent(() -> {}); // acknowledged records are deleted
        bucket.inject(BucketFault.FAILING, request -> request.is(BucketRequest.Kind.DOWNLOAD, ".log"));
        set(TopicTiering.ENABLE, "false");
        set("retention.bytes", "3000");
        untilAll(log -> log.logStartOffset() > 20, "retention");
        assertThat(log(leader()).tier().hasRemoteRecords()).isTrue();
        world.runFor(1_000);
        bucket.heal();
        untilReleased(log(leader()).logStartOffset());
    }

    @Test
    void deleteOnDisableGivesUpWhatOnlyTheBucketHas() {
        tierAndRest();
        world.timeline().afterEachEvent(() -> {}); // acknowledged records are deleted
        long border = log(leader()).localStartOffset();
        set("remote.log.delete.on.disable", "true");
        set(TopicTiering.ENABLE, "false");
        untilReleased(border);
        assertThat(log(follower()).logStartOffset()).isEqualTo(border);
    }

    @Test
    void unconfirmedSettingsDeleteAndRecallNothing() {
        tierAndRest();
        List<String> before = segments();
        set("remote.log.delete.on.disable", "true");
        set(TopicConfig.UNCONFIRMED, "true");
        set(TopicTiering.ENABLE, null);
        world.runFor(5_000);
        assertThat(segments()).isEqualTo(before);
        assertThat(log(leader()).logStartOffset()).isZero();
        assertThat(jobs(leader())).isEmpty();
    }

    @Test
    void aFollowerCopiesFromItsLeaderWhatTheBucketHasLost() {
        tierAndRest();
        SimNode late = follower();
        late.kill();
        set(TopicTiering.ENABLE, "false");
        world.runFor(8_000);
        bucket.remove(segments().stream()
                .filter(key -> key.endsWith(".log"))
                .findFirst()
                .orElseThrow());
        world.timeline().afterEachEvent(() -> {}); // the bucket has lost records
        late.ensureRunning();
        untilReleased(0);
        assertThat(log(late).endOffset()).isEqualTo(log(leader()).endOffset());
    }

    @Test
    void anOldDiskThatReliesOnDeletedObjectsIsNotInSync() {
        tierAndRest();
        SimNode late = follower();
        late.kill();
        List<SimDisk.Copy> old =
                late.disks().stream().map(disk -> disk.copy("")).toList();
        late.ensureRunning();
        set(TopicTiering.ENABLE, "false");
        untilReleased(0);
        late.kill();
        until(() -> !world.store().inSync(PARTITION).contains(late.id()), "a smaller ISR");
        late.disk(0).restore(old.get(0));
        late.disk(1).restore(old.get(1));
        bucket.slow(100);

        late.ensureRunning();

        until(() -> world.store().inSync(PARTITION).contains(late.id()), "the whole ISR");
        assertThat(log(late).localStartOffset()).isZero();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("sim.recalls", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void noFaultLosesARecordOrLeavesAnObject(long seed) {
        tier(seed);
        var chance = new SplittableRandom(seed);
        bucket.slow(chance.nextInt(40));
        for (int round = 0; round < 4; round++) {
            set(TopicTiering.ENABLE, String.valueOf(round == 2));
            world.runFor(chance.nextInt(1_500));
            List<BucketFault> faults = List.of(BucketFault.values());
            bucket.injectOnce(faults.get(chance.nextInt(faults.size())), request -> true);
            SimNode victim = world.broker(1 + chance.nextInt(3));
            if (chance.nextBoolean()) {
                victim.kill();
            } else {
                victim.crash();
            }
            world.runFor(chance.nextInt(2_000));
            victim.ensureRunning();
            until(() -> victim.broker() != null, "the broker");
            world.runFor(1_000);
            if (round == 0) {
                writer.finish();
            }
        }
        bucket.heal();
        untilReleased(0);
        readAll();
    }

    private List<String> proofs() {
        return world.zooKeeper().tree().paths().stream()
                .filter(path -> path.startsWith(RemoteDeletionNode.PARENT + "/"))
                .toList();
    }

    private void delete() {
        world.timeline().afterEachEvent(() -> {}); // acknowledged records are deleted
        operate(operator -> operator.deleteTopic(TOPIC));
        until(() -> !proofs().isEmpty(), "the proof");
    }

    @Test
    void aDeletedTopicsDirectoryGoesOverAnOutageAndAFailover() {
        tierAndRest();
        String old = directory;
        bucket.pages(3, true);
        bucket.begin(old + "0/unfinished.log");
        List<String> changes = new ArrayList<>();
        bucket.onChange(changes::add);
        bucket.inject(BucketFault.DOWN);
        delete();
        create(Map.of());
        SimNode controller = world.broker(world.broker(1).broker().image().controllerId());
        controller.kill();
        world.runFor(8_000);
        controller.ensureRunning();
        bucket.heal();
        writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).unchecked();
        String mark = old + Bucket.DELETED;
        until(() -> bucket.keys(old).equals(List.of(mark)), "only the mark");
        assertThat(new String(bucket.bytes(mark), StandardCharsets.UTF_8))
                .matches("\\{\"version\":1,\"clusterId\":\"[^\"]+\",\"checksum\":\"[0-9a-f]{8}\"}");
        bucket.put(old + "0/late.log", new byte[1]);
        until(() -> !segments().isEmpty(), "the new topic's uploads");
        writer.finish();
        until(() -> proofs().isEmpty(), "the end");

        assertThat(bucket.keys(old)).isEmpty();
        assertThat(bucket.unfinished()).isEmpty();
        assertThat(changes.stream().filter(key -> key.startsWith(old)).toList())
                .startsWith(mark)
                .endsWith(mark);
        assertThat(segments()).isNotEmpty();
    }

    @Test
    void aDirectoryThatAnotherClusterHasTakenOverStays() {
        tierAndRest();
        bucket.put(directory + "0/manifest.json", BucketJson.write(manifest().next("another", 9)));
        List<String> before = bucket.keys(directory);
        delete();
        until(() -> proofs().isEmpty(), "the end");
        assertThat(bucket.keys(directory)).isEqualTo(before);
    }
}
