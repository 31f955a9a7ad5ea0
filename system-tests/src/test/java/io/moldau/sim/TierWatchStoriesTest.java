package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.Broker;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.broker.tier.watch.MissingBucket;
import io.moldau.broker.tier.watch.TierAlarms;
import io.moldau.broker.tier.watch.TierRetention;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionSegment;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.client.SimWriter;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the operator of a broker with a tiered topic sees. */
@ExtendWith(QuietLog.class)
class TierWatchStoriesTest {
    private static final int LIMIT_MS = 60_000;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final World world = new World(1);

    @BeforeEach
    void tierSomeRecords() {
        world.addTieredBrokers(1, Map.of("moldau.remote.alarm.delay.ms", "0"));
        world.operator().createTopic("orders", 1, 1, TieredTopic.SETTINGS);
        world.runUntil(() -> world.operator().isDone(), LIMIT_MS, "the topic exists");
        world.writer("orders", 1, SimWriter.Acks.ALL);
        for (int waitedMs = 0; row("local_start_offset").matches("\\[(\\[0])?]"); waitedMs += 100) {
            assertThat(waitedMs).as("a segment leaves the disk").isLessThan(LIMIT_MS);
            world.runFor(100);
        }
    }

    private Broker broker() {
        return Objects.requireNonNull(world.broker(1).broker());
    }

    private Log log() {
        return broker().partitions().shardOf(ORDERS).require(ORDERS).log();
    }

    private <T> T await(CompletableFuture<T> result) {
        world.runUntil(result::isDone, LIMIT_MS, "an answer");
        return result.join();
    }

    private String row(String... columns) {
        var relations = broker().part(RelationGraph.class);
        var wanted = Objects.requireNonNull(relations.catalog().sources().get("tiered_replicas"))
                .relation()
                .select(List.of(columns));
        CompletableFuture<Gathered> gathered = new CompletableFuture<>();
        relations.gatherer().gather(List.of(wanted), 1_000, gathered::complete);
        return await(gathered).rows("tiered_replicas").toString();
    }

    private List<RetentionSegment> explain() {
        CompletableFuture<List<RetentionSegment>> rows = new CompletableFuture<>();
        long nowMs = world.broker(1).clock().wallMs();
        broker().partitions()
                .shardOf(ORDERS)
                .loop()
                .execute(() -> TierRetention.readRemote(
                        log(), nowMs, remote -> rows.complete(TierRetention.explain(log(), remote, nowMs))));
        return await(rows);
    }

    private void awaitAlarm(String name, boolean raised) {
        world.runUntil(() -> world.broker(1).alarms().isRaised(name) == raised, LIMIT_MS, name);
    }

    @Test
    void theExplanationCoversBothTiersWithoutAGap() {
        List<RetentionSegment> rows = explain();

        assertThat(rows.get(0).baseOffset()).isZero();
        assertThat(rows.get(0).localReason()).isEqualTo("REMOTE_ONLY");
        assertThat(rows.get(0).reason()).isEqualTo("NO_LIMITS");
        assertThat(rows.get(rows.size() - 1).localReason()).isEqualTo("ACTIVE");
        assertThat(rows.subList(1, rows.size()))
                .extracting(RetentionSegment::baseOffset)
                .isEqualTo(rows.subList(0, rows.size() - 1).stream()
                        .map(RetentionSegment::endOffset)
                        .toList());
    }

    @Test
    void aBucketThatIsDownShowsEverywhereUntilItIsBack() {
        assertThat(row("topic", "leads", "state", "failure")).isEqualTo("[[orders, true, tiered, null]]");
        world.bucket().inject(BucketFault.DOWN);
        awaitAlarm(TierAlarms.FAILING, true);

        assertThat(row("failure")).contains(" fails: ");
        assertThat(explain())
                .extracting(RetentionSegment::reason, RetentionSegment::localReason)
                .contains(tuple("BUCKET_UNREAD", "REMOTE_ONLY"), tuple("NO_LIMITS", "NOT_UPLOADED"));

        world.bucket().heal();
        awaitAlarm(TierAlarms.FAILING, false);
        assertThat(row("failure")).isEqualTo("[[null]]");
    }

    @Test
    void aLostObjectShowsFromItsFirstReaderUntilItIsBack() {
        String key = world.bucket().keys("topics/").stream()
                .filter(each -> each.endsWith(".log"))
                .findFirst()
                .orElseThrow();
        world.timeline().afterEachEvent(() -> {}); // the bucket loses records
        byte[] object = world.bucket().bytes(key);
        world.bucket().remove(key);
        var first = new RemoteRecords.Query(0, 1, true, true, false);
        broker().partitions().shardOf(ORDERS).loop().execute(() -> {
            var unused = log().tier().records().read(first, () -> {});
        });
        awaitAlarm(TierAlarms.LOST, true);

        assertThat(row("failure")).contains(key, "is missing");
        world.bucket().put(key, object);
        awaitAlarm(TierAlarms.LOST, false);
    }

    @Test
    void anEmptiedBucketIsNamedAsTheCause() {
        world.timeline().afterEachEvent(() -> {}); // the bucket loses records
        world.bucket().keys("topics/").forEach(world.bucket()::remove);
        world.runFor(20_000);

        assertThat(row("failure")).contains("lacks offsets 0 to ");
    }

    @Test
    void aDeletedTopicWhoseObjectsStayRaisesTheAlarm() {
        world.timeline().afterEachEvent(() -> {}); // acknowledged records are deleted
        world.bucket().inject(BucketFault.DOWN);
        world.operator().deleteTopic("orders");
        world.runFor(20_000);

        assertThat(world.broker(1).alarms().raised())
                .anySatisfy(alarm -> assertThat(alarm.problem()).startsWith("deleting the objects of the deleted"));
        world.bucket().heal();
        awaitAlarm(TierAlarms.FAILING, false);
    }

    @Test
    void aBrokerThatHasLostItsBucketSaysSo() {
        restartWithoutBucket();

        assertThat(world.broker(1).alarms().raised())
                .anySatisfy(alarm ->
                        assertThat(alarm.problem()).startsWith("only the bucket has the older records of orders-0"));
    }

    @Test
    void aClusterThatKafkaHasTieredIsRefused() {
        restartWithoutBucket();
        world.operator().createTopic(RemoteConfig.KAFKA_METADATA_TOPIC, 1, 1, Map.of("retention.ms", "-1"));
        world.runUntil(() -> world.operator().isDone(), LIMIT_MS, "Kafka's topic exists");

        world.broker(1).kill();
        world.broker(1).start();
        world.runUntil(() -> !world.broker(1).refusals().isEmpty(), LIMIT_MS, "a refusal");

        assertThat(world.broker(1).refusals().get(0))
                .startsWith("Kafka has tiered the topic orders: " + RemoteConfig.KAFKA_TIERED);
    }

    private void restartWithoutBucket() {
        world.broker(1).unconfigure(RemoteConfig.ENABLE);
        world.broker(1).kill();
        world.broker(1).start();
        awaitAlarm(MissingBucket.ALARM, true);
    }
}
