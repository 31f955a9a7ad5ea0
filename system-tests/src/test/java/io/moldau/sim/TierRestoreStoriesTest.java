package io.moldau.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.TopicTiering;
import io.moldau.controller.store.ProducerIdBlockNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRemoteTopicsRequest;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse.RemoteTopicState;
import io.moldau.protocol.message.RestoreTopicRequest;
import io.moldau.protocol.message.RestoreTopicRequest.RestoredSetting;
import io.moldau.protocol.message.RestoreTopicResponse;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters that lose their disks, or everything but the bucket. */
class TierRestoreStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final int LIMIT_MS = 60_000;
    private static final long NO_LEADER = Long.MAX_VALUE;

    private final World world = new World(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLeaderWithoutItsDiskWaitsForTheBucketAndContinuesAtItsEnd(int brokers) {
        upload(brokers, Map.of());
        world.runFor(2_000); // a single replica also takes in an upload that no manifest lists yet
        loseDisks();
        long end = manifest(world).endOffset();
        world.bucket().inject(BucketFault.DOWN);
        startEmpty();
        world.runFor(5_000);
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(NO_LEADER);

        // The empty logs on the disks prove nothing either.
        restartAll();
        world.runFor(5_000);
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(NO_LEADER);

        world.bucket().heal();
        assertContinuesAt(world, end);
        world.runUntil(() -> world.store().inSync(FIRST).size() == brokers, LIMIT_MS, "all in sync");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPartitionWithoutRecordsNeverWaitsForTheStore(int brokers) {
        world.addTieredBrokers(brokers, Map.of("default.replication.factor", "" + brokers, "min.insync.replicas", "1"));
        world.bucket().inject(BucketFault.DOWN);
        world.createTieredTopic(TOPIC, 1, Map.of());
        world.runFor(1_000);
        assertThat(world.endOffset(TOPIC, 0)).isZero();
        for (SimNode broker : world.brokers()) {
            broker.kill();
            world.runFor(1_000);
            broker.start();
            world.runUntil(
                    () -> world.store().inSync(FIRST).size() == brokers && world.endOffset(TOPIC, 0) == 0,
                    LIMIT_MS,
                    "a leader");
        }
        restartAll();
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 0, LIMIT_MS, "a record");
        assertThat(world.bucket().keys()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionWhoseMarkerIsLostEndsAsItDid(boolean committed) {
        world.addTieredBrokers(3, Map.of());
        world.createTieredTopic(TOPIC, 1, Map.of("segment.bytes", "370", "moldau.remote.upload.max.age.ms", "2000"));
        SimTransactions transactions = world.transactions(TOPIC, 1);
        int[] stranded = {-1};
        world.bucket().onChange(key -> {
            if (key.endsWith(RemotePartition.MANIFEST)) {
                stranded[0] = lastOpenTransaction();
            }
        });
        world.runUntil(
                () -> stranded[0] > 3 && CommittedTransactions.isCommitted(stranded[0]) == committed,
                LIMIT_MS,
                "an upload that ends inside a transaction");
        transactions.finish();
        loseDisks();
        int last = stranded[0];
        long end = manifest(world).endOffset();
        startEmpty();
        world.runUntil(() -> world.endOffset(TOPIC, 0) != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(end + 1);

        // The reader fails the run at an aborted record.
        CommittedTransactions read = world.committedReader(TOPIC, 1);
        world.runUntil(() -> read.hasAllBefore(last + 1), LIMIT_MS, "all committed records");
        world.runFor(2_000);
        world.runUntil(() -> manifest(world).endOffset() == end + 1, LIMIT_MS, "the upload of the marker");
        assertThat(lastSegment().aborted()).isEqualTo(committed ? 0 : 1);

        world.operator().configure(TOPIC, TopicTiering.ENABLE, "false");
        world.runUntil(() -> manifest(world).segmentCount() == 0, LIMIT_MS, "the return of the records");
        CommittedTransactions recalled = world.committedReader(TOPIC, 1);
        world.runUntil(() -> recalled.hasAllBefore(last + 1), LIMIT_MS, "all committed records");
        world.runFor(2_000);
        assertThat(topicFile(world).settings()).containsEntry(TopicTiering.ENABLE, "false");
    }

    /** Returns the number of the transaction inside of which the bucket ends. */
    private int loseTheOnlyDiskInTransaction(IntPredicate wanted, boolean leaderWaits) {
        world.addTieredBrokers(
                1,
                Map.of(
                        "default.replication.factor",
                        "1",
                        "min.insync.replicas",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1"));
        world.createTieredTopic(TOPIC, 1, Map.of("segment.bytes", "370", TopicTiering.LEADER_WAITS, "" + leaderWaits));
        SimTransactions transactions = world.transactions(TOPIC, 1);
        int[] stranded = {-1};
        world.bucket().onChange(key -> {
            if (key.endsWith(RemotePartition.MANIFEST)) {
                stranded[0] = lastOpenTransaction();
            }
        });
        world.runUntil(
                () -> stranded[0] > 3 && wanted.test(stranded[0]),
                LIMIT_MS,
                "an upload that ends inside a transaction");
        transactions.finish();
        loseDisks();
        return stranded[0];
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTransactionAtTheEndOfAnAdoptedStrayEndsAsItDid(boolean committed) {
        int last =
                loseTheOnlyDiskInTransaction(number -> CommittedTransactions.isCommitted(number) == committed, false);
        long end = manifest(world).endOffset();
        world.timeline().afterEachEvent(() -> {}); // the story uses offsets twice
        world.bucket().inject(BucketFault.FAILING);
        world.runFor(10_000);
        startEmpty();
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() > 0, LIMIT_MS, "another history");
        writer.finish();
        world.bucket().heal();
        world.runUntil(() -> !manifest(world).setAside().isEmpty(), LIMIT_MS, "the stray");
        world.runFor(2_000);
        var commands = new SimCommands(world);

        commands.adopt(commands.strays().get(0));

        world.runUntil(() -> world.endOffset(TOPIC, 0) != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(end + 1);
        // The reader fails the run at an aborted record.
        CommittedTransactions read = world.committedReader(TOPIC, 1);
        world.runUntil(() -> read.hasAllBefore(last + 1), LIMIT_MS, "all committed records");
        world.runFor(2_000);
    }

    @Test
    void aCrashThatTakesTheProducersOfARestoredLogLosesNoMarker() {
        loseTheOnlyDiskInTransaction(number -> true, true);
        long end = manifest(world).endOffset();
        startEmpty();
        world.runUntil(() -> world.endOffset(TOPIC, 0) == end + 1, LIMIT_MS, "the marker");
        SimNode broker = world.broker(1);
        broker.disk().flush();
        broker.crash();
        broker.disk().remove(SegmentFiles.path(FIRST.toString(), end, SegmentFiles.SNAPSHOT));
        broker.disk().put(SegmentFiles.path(FIRST.toString(), end, SegmentFiles.LOG), new byte[0]);

        broker.ensureRunning();

        world.runUntil(() -> world.endOffset(TOPIC, 0) != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(end + 1);
    }

    @Test
    void theLeaderEpochRisesAboveTheManifests() {
        upload(3, Map.of());
        loseDisks();
        String key = directory(world) + "0/" + RemotePartition.MANIFEST;
        world.bucket()
                .put(key, BucketJson.write(manifest(world).next(manifest(world).clusterId(), 5000)));
        long end = manifest(world).endOffset();
        startEmpty();
        assertContinuesAt(world, end);
        assertThat(manifest(world).leaderEpoch()).isGreaterThan(5000);
    }

    @Test
    void theTopicsFileComesFirstAndFollowsItsSettings() {
        List<String> written = new ArrayList<>();
        world.bucket().onChange(written::add);
        upload(3, Map.of());
        assertThat(written)
                .filteredOn(key -> key.startsWith(Bucket.TOPICS) && key.endsWith(".json"))
                .first()
                .isEqualTo(directory(world) + TopicFile.NAME);
        assertThat(topicFile(world).replicationFactor()).isEqualTo(3);

        world.operator().configure(TOPIC, "max.message.bytes", "123456");
        world.runUntil(() -> topicFile(world).settings().containsKey("max.message.bytes"), LIMIT_MS, "the setting");
        world.runFor(20_000);
        world.bucket().forgetRequests();
        world.runFor(20_000);
        assertThat(world.bucket().requests())
                .noneMatch(request ->
                        request.key().endsWith(TopicFile.NAME) || request.key().startsWith(ClusterFile.DIRECTORY));
    }

    @Test
    void theSavedOffsetsOutliveTheDisksOfTheirCoordinator() {
        upload(3, Map.of());
        SimCommitter committer = world.committer("billing", FIRST);
        world.runUntil(() -> committer.acknowledged() > 3, LIMIT_MS, "commits");
        committer.finish();
        world.runFor(10_000);
        List<ClusterFile.Offset> saved = clusterFile().offsets();
        assertThat(saved).singleElement().satisfies(offset -> {
            assertThat(offset.group()).isEqualTo("billing");
            assertThat(offset.offset()).isGreaterThanOrEqualTo(committer.acknowledged() - 1);
            assertThat(offset.committedMs()).isPositive();
        });
        loseDisks();
        startEmpty();
        world.operator().createTopic("later", 1, Map.of());
        world.runUntil(() -> clusterFile().topics().size() == 2, LIMIT_MS, "a later file");
        assertThat(clusterFile().offsets()).isEqualTo(saved);
    }

    @Test
    void anotherClusterTakesATopicOverOnlyWhenToldTo() {
        upload(3, Map.of("log.retention.bytes", "999999999"));
        World next = successor();
        RemoteTopicState listed = describe(next);
        assertThat(listed.state()).isEqualTo("tiered");
        assertThat(listed.endOffsets()).containsExactly(manifest(world).endOffset(), 0L);
        long writes = next.bucket().count(Kind.PUT_IF);

        assertThat(restore(next, order().takeOver(false)).errorMessage()).contains("may be alive");
        assertThat(restore(next, order().replicationFactor(2)).errorMessage()).contains("1 are alive");
        assertThat(restore(next, order().settings(List.of(new RestoredSetting("retention.ms", "soon"))))
                        .errorMessage())
                .contains("retention.ms=soon");
        assertThat(restore(next, order().dryRun(true)).replicationFactor()).isEqualTo(1);
        assertThat(next.bucket().count(Kind.PUT_IF)).isEqualTo(writes);
        assertThat(next.endOffset(TOPIC, 0)).isEqualTo(NO_LEADER);

        // An interruption after the topic's file has changed its owner.
        next.bucket().injectOnce(BucketFault.LOST_ANSWER, request -> request.is(Kind.PUT_IF, "manifest"));
        assertThat(restore(next, order()).errorCode()).isNotZero();
        assertThat(restore(next, order()).errorCode()).isZero();
        assertThat(restore(next, order().takeOver(false)).present()).isTrue();

        String owner = topicFile(next).clusterId();
        assertThat(owner).isNotEqualTo(topicFile(world).clusterId());
        assertThat(manifest(next, 1).clusterId()).isEqualTo(owner);
        assertContinuesAt(next, manifest(world).endOffset());
        assertThat(topicFile(next).settings()).containsEntry("retention.bytes", "999999999");
        assertThat(firstProducerId(next)).isGreaterThan(firstProducerId(world));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aTakeOverKeepsTheSegmentsThatNoManifestLists(int unlisted) {
        List<byte[]> manifests = new ArrayList<>();
        world.bucket().onChange(key -> {
            if (key.endsWith("/0/" + RemotePartition.MANIFEST)) {
                manifests.add(world.bucket().bytes(key));
            }
        });
        upload(3, Map.of());
        long end = world.endOffset(TOPIC, 0);
        world.runUntil(() -> manifest(world).endOffset() == end, LIMIT_MS, "the last upload");
        World next = successor();
        next.bucket()
                .put(directory(next) + "0/" + RemotePartition.MANIFEST, manifests.get(manifests.size() - 1 - unlisted));
        assertThat(manifest(next).endOffset()).isLessThan(end);

        assertThat(restore(next, order()).errorCode()).isZero();

        assertContinuesAt(next, end);
        if (unlisted == 1) {
            // A former owner that is alive may still give that upload up.
            assertThat(manifest(next).segments())
                    .map(RemoteSegment::name)
                    .doesNotContain(lastSegment().name());
        }
    }

    @Test
    void aTopicThatIsDeletedTurnedOffOrInTheWayIsRefused() {
        upload(1, Map.of());
        World next = successor();
        String key = directory(next) + TopicFile.NAME;
        // Without its checksum, as release 0.7.0 writes it.
        String file = new String(next.bucket().bytes(key), UTF_8).replaceFirst(",\"checksum\":\"\\w+\"", "");

        next.bucket()
                .put(key, file.replace("enable\":\"true", "enable\":\"false").getBytes(UTF_8));
        assertThat(describe(next).state()).isEqualTo("off");
        assertThat(restore(next, order()).errorMessage()).contains("turned off");

        next.bucket().put(key, "{".getBytes(UTF_8));
        assertThat(describe(next).problem()).contains("topic.json is damaged");
        assertThat(restore(next, order()).errorMessage()).contains("topic.json is damaged");

        next.bucket().put(key, file.getBytes(UTF_8));
        next.operator().createTopic(TOPIC, 1, 1, Map.of());
        assertThat(restore(next, order()).errorMessage()).contains("another topic of this name");

        next.bucket().put(directory(next) + Bucket.DELETED, "{}".getBytes(UTF_8));
        assertThat(describe(next).state()).isEqualTo("deleted");
        assertThat(restore(next, order()).errorMessage()).contains("was deleted");
    }

    /** Fills the first of two partitions. */
    private void upload(int brokers, Map<String, String> settings) {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("default.replication.factor", "" + brokers);
        all.put("moldau.remote.upload.max.age.ms", "4000");
        all.put("min.insync.replicas", "1");
        world.addTieredBrokers(brokers, all);
        world.createTieredTopic(TOPIC, 2, Map.of());
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL);
        world.runUntil(() -> world.bucket().keys(Bucket.TOPICS).size() > 20, LIMIT_MS, "uploads");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last record");
    }

    private void loseDisks() {
        world.invariants().suspend();
        for (SimNode broker : world.brokers()) {
            broker.kill();
            IntStream.range(0, broker.disks().size()).forEach(broker::loseDisk);
        }
        world.runFor(SimObjectStore.MAX_LATE_MS);
    }

    /** At their first start the brokers take empty disks for volumes that are not mounted. */
    private void startEmpty() {
        world.brokers().forEach(SimNode::start);
        if (world.brokers().size() > 1) {
            world.runFor(5_000);
            restartAll();
        }
    }

    private void restartAll() {
        world.brokers().forEach(SimNode::kill);
        world.brokers().forEach(SimNode::start);
    }

    /** A new cluster of one broker, an hour later, with a copy of the bucket. */
    private World successor() {
        loseDisks();
        World next = new World(2);
        next.runFor(3_600_000);
        world.bucket()
                .keys()
                .forEach(key -> next.bucket().put(key, world.bucket().bytes(key)));
        next.invariants().suspend();
        next.addTieredBrokers(1, Map.of("min.insync.replicas", "1", "log.retention.bytes", "1"));
        next.runFor(5_000);
        return next;
    }

    /** The first leader begins there, uploads go on from there, and a reader gets every offset. */
    private static void assertContinuesAt(World world, long end) {
        world.runUntil(() -> world.endOffset(TOPIC, 0) != NO_LEADER, LIMIT_MS, "a leader");
        assertThat(world.endOffset(TOPIC, 0)).isEqualTo(end);
        SimWriter writer = world.writer(TOPIC, 1, Acks.ALL);
        world.runUntil(() -> manifest(world).endOffset() > end, LIMIT_MS, "an upload");
        writer.finish();
        assertThat(manifest(world).startOffset()).isZero();
        SimReader reader = world.reader(TOPIC, 1);
        world.runUntil(() -> reader.nextOffset(0) > end, LIMIT_MS, "a read across the border");
    }

    private RestoreTopicRequest.Builder order() {
        return RestoreTopicRequest.builder()
                .topic(TOPIC)
                .topicId(Uuid.parse(topicFile(world).id()))
                .takeOver(true);
    }

    private static RestoreTopicResponse restore(World in, RestoreTopicRequest.Builder order) {
        return ask(in, order.build(), RestoreTopicResponse.class);
    }

    private static RemoteTopicState describe(World in) {
        List<String> directories = ask(
                        in, new DescribeRemoteTopicsRequest(List.of()), DescribeRemoteTopicsResponse.class)
                .directories();
        return ask(in, new DescribeRemoteTopicsRequest(directories), DescribeRemoteTopicsResponse.class)
                .topics()
                .get(0);
    }

    private static <R extends ApiMessage> R ask(World in, ApiMessage request, Class<R> type) {
        List<R> answers = new ArrayList<>();
        in.operator().askController(request, type, answers::add);
        in.runUntil(in.operator()::isDone, LIMIT_MS, in.operator());
        return answers.get(0);
    }

    private static long firstProducerId(World in) {
        byte[] node = in.zooKeeper()
                .tree()
                .read(StorePaths.PRODUCER_ID_BLOCK, null)
                .orElseThrow()
                .data();
        return ProducerIdBlockNode.decode(node).firstId();
    }

    /** The number of the transaction whose record ends the bucket's records; −1 if a marker ends them. */
    private int lastOpenTransaction() {
        if (manifest(world).segments().isEmpty()) {
            return -1;
        }
        byte[] records =
                world.bucket().bytes(directory(world) + "0/" + lastSegment().name() + ".log");
        Matcher value = Pattern.compile("(\\d+)\\x00\\z").matcher(new String(records, ISO_8859_1));
        return value.find() ? Integer.parseInt(value.group(1)) : -1;
    }

    private RemoteSegment lastSegment() {
        List<RemoteSegment> segments = manifest(world).segments();
        return segments.get(segments.size() - 1);
    }

    private static String directory(World in) {
        String key = in.bucket().keys(Bucket.TOPICS).get(0);
        return key.substring(0, key.indexOf('/', Bucket.TOPICS.length()) + 1);
    }

    private static Manifest manifest(World in) {
        return manifest(in, 0);
    }

    private static Manifest manifest(World in, int partition) {
        String key = directory(in) + partition + "/" + RemotePartition.MANIFEST;
        return BucketJson.read(key, in.bucket().bytes(key), Manifest.class, Manifest.VERSION);
    }

    private static TopicFile topicFile(World in) {
        String key = directory(in) + TopicFile.NAME;
        return BucketJson.read(key, in.bucket().bytes(key), TopicFile.class, TopicFile.VERSION);
    }

    private ClusterFile clusterFile() {
        String key = ClusterFile.keyOf(topicFile(world).clusterId());
        return BucketJson.read(key, world.bucket().bytes(key), ClusterFile.class, ClusterFile.VERSION);
    }
}
