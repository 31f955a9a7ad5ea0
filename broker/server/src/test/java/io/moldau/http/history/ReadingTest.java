package io.moldau.http.history;

import static io.moldau.http.history.Measure.BYTES_PER_SECOND;
import static io.moldau.http.history.Measure.DISK_BYTES;
import static io.moldau.http.history.Measure.RECORDS_PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.relations.Fragment;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.relations.Row;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

/** Two brokers, which have one replica each of every topic; broker 1 leads. */
class ReadingTest {

    private static final Series RECORDS = Series.ofTopic(RECORDS_PER_SECOND, "orders");
    private static final Series DISK = Series.ofTopic(DISK_BYTES, "orders");

    private final Reading reading = new Reading();
    private Set<Integer> live = Set.of(1, 2);
    private Set<Integer> answering = live;
    private int topicId = 1;
    private long nowMs;

    private Sample after10s(long records) {
        nowMs += 10_000;
        List<Fragment> fragments = new ArrayList<>();
        for (int broker : List.of(1, 2)) {
            long own = broker == 1 ? records : 0;
            Map.of(
                            "traffic", List.of(Row.of("orders", own, own * 100)),
                            "replicas", List.of(Row.of("orders", 0L, broker == 1 ? "leader" : "follower", own, 700L)),
                            "offsets", broker == 1 ? List.of(Row.of("orders", 0L, "billing", 30L)) : List.<Row>of())
                    .forEach((relation, rows) -> fragments.add(
                            answering.contains(broker)
                                    ? new Fragment(relation, broker, nowMs, rows, null)
                                    : Fragment.missing(relation, broker, "it does not answer")));
        }
        IntTreePMap<BrokerRegistration> brokers = IntTreePMap.empty();
        for (int broker : live) {
            brokers = brokers.plus(broker, new BrokerRegistration(broker, 1, List.of(), null, false, true));
        }
        MetadataImage image = new MetadataImage(
                1,
                brokers,
                HashTreePMap.from(Map.of("orders", topic("orders"), "__consumer_offsets", topic("__consumer_offsets"))),
                HashTreePMap.empty(),
                true);
        fragments.add(new Fragment(
                "share_offsets",
                1,
                nowMs,
                List.of(Row.of("orders", 0L, "workers", 5L, 3L), Row.of("orders", 0L, "fresh", null, 0L)),
                null));
        return reading.next(nowMs, image, new Gathered(fragments));
    }

    private TopicMetadata topic(String name) {
        return new TopicMetadata(
                name,
                new Uuid(0, topicId),
                IntTreePMap.singleton(0, new PartitionMetadata(0, 1, 0, List.of(1, 2), List.of(1), List.of())));
    }

    @Test
    void aRateNeedsTwoReadingsAndLagIsNeverNegative() {
        assertThat(after10s(20).values())
                .containsEntry(RECORDS, Double.NaN)
                .containsEntry(DISK, 1400.0)
                .containsEntry(Series.ofGroup("billing", "orders"), 0.0);
        assertThat(after10s(70).values())
                .containsEntry(RECORDS, 5.0)
                .containsEntry(Series.ofTopic(BYTES_PER_SECOND, "orders"), 500.0)
                .containsEntry(Series.ofBroker(RECORDS_PER_SECOND, 1), 5.0)
                .containsEntry(Series.ofBroker(RECORDS_PER_SECOND, 2), 0.0)
                .containsEntry(Series.ofBroker(DISK_BYTES, 2), 700.0)
                .containsEntry(Series.ofGroup("billing", "orders"), 40.0);
    }

    @Test
    void theLagOfAShareGroupLeavesOutWhatIsDone() {
        assertThat(after10s(20).values())
                .containsEntry(Series.ofGroup("workers", "orders"), 12.0)
                .doesNotContainKey(Series.ofGroup("fresh", "orders"));
    }

    @Test
    void aCounterThatBeginsAgainAndARecreatedTopicLeaveOneGap() {
        after10s(100);
        assertThat(after10s(10).values()).containsEntry(RECORDS, Double.NaN);
        assertThat(after10s(20).values()).containsEntry(RECORDS, 1.0);
        topicId++;
        assertThat(after10s(500).values()).containsEntry(RECORDS, Double.NaN);
        assertThat(after10s(510).values()).containsEntry(RECORDS, 1.0);
    }

    @Test
    void whileABrokerIsDownTheOthersCountAllRecordsButNotAllBytesOnDisk() {
        after10s(0);
        live = Set.of(1);
        answering = live;
        assertThat(after10s(10).values()).containsEntry(RECORDS, Double.NaN);
        assertThat(after10s(30).values())
                .containsEntry(RECORDS, 2.0)
                .containsEntry(DISK, Double.NaN)
                .containsEntry(Series.ofBroker(RECORDS_PER_SECOND, 2), Double.NaN);
    }

    @Test
    void aLiveBrokerThatDoesNotAnswerHidesRatesAndGroups() {
        assertThat(after10s(0).hasAllGroups()).isTrue();
        answering = Set.of(2);
        after10s(10);
        Sample sample = after10s(20);
        assertThat(sample.values()).containsEntry(RECORDS, Double.NaN);
        assertThat(sample.hasAllGroups()).isFalse();
    }
}
