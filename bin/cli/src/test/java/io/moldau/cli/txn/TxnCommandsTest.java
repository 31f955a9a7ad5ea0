package io.moldau.cli.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ProducerDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.TransactionDescription;
import io.moldau.admin.TransactionListing;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaTransactions;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TxnCommandsTest {

    private static final long NOW_MS = Duration.ofDays(1).toMillis();
    private static final long LONG_AGO_MS = NOW_MS - Duration.ofHours(1).toMillis();
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochMilli(NOW_MS));

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 2);

    /** One transaction is open in both partitions, but its coordinator knows of the first only; another has ended. */
    @BeforeEach
    void fill() {
        add("billing", 7, TransactionListing.ONGOING, List.of(new TopicPartition("orders", 0)));
        add("shipping", 8, "CompleteCommit", List.of());
        admin.transactions.producers.put(
                new TopicPartition("orders", 0),
                List.of(
                        new ProducerDescription(7, 3, 5, 1, LONG_AGO_MS, 40),
                        new ProducerDescription(8, 0, 5, 1, NOW_MS, -1)));
        admin.transactions.producers.put(
                new TopicPartition("orders", 1),
                List.of(
                        new ProducerDescription(7, 3, 5, 1, LONG_AGO_MS, 50),
                        new ProducerDescription(9, 0, 5, -1, NOW_MS, 60)));
    }

    private void add(String id, long producerId, String state, List<TopicPartition> partitions) {
        admin.transactions.transactions.put(
                id,
                new TransactionDescription(
                        new TransactionListing(id, producerId, state, 1), 3, 60_000, NOW_MS - 500, partitions));
    }

    private int run(BiFunction<Console, AdminFactory, Callable<Integer>> command, String... arguments) {
        return console.run(c -> command.apply(c, servers -> admin), arguments);
    }

    @Test
    void listsTransactions() {
        assertThat(run(TxnList::new)).isZero();
        assertThat(console.out().lines())
                .containsExactly(
                        "TRANSACTIONAL-ID  STATE           PRODUCER-ID  COORDINATOR",
                        "billing           Ongoing         7            1",
                        "shipping          CompleteCommit  8            1");
    }

    @Test
    void describesATransaction() {
        run((c, admins) -> new TxnDescribe(c, admins, CLOCK), "billing", "--format", "json");
        assertThat(console.out()).contains("\"state\":\"Ongoing\"", "\"open_ms\":500", "\"partitions\":[\"orders-0\"]");
    }

    @Test
    void saysWhereToLookForAnUnknownId() {
        assertThat(run((c, admins) -> new TxnDescribe(c, admins, CLOCK), "bilking"))
                .isOne();
        assertThat(console.err()).contains("'bilking'").contains("moldau txn list");
    }

    @Test
    void findsOldTransactionsThatNoCoordinatorEnds() {
        run((c, admins) -> new TxnFindHanging(c, admins, CLOCK));
        assertThat(console.out().lines())
                .containsExactly(
                        "TOPIC   PARTITION  PRODUCER-ID  PRODUCER-EPOCH  START-OFFSET  IDLE-MS",
                        "orders  1          7            3               50            3600000");
    }

    @Test
    void saysWhenNothingHangs() {
        run((c, admins) -> new TxnFindHanging(c, admins, CLOCK), "orders:0");
        assertThat(console.out()).isEqualTo("No transaction hangs.\n");
    }

    @Test
    void nothingIsSaidOfAPartitionWithoutALeader() {
        admin.topic("orders", 3); // the third partition has none

        assertThat(run((c, admins) -> new TxnFindHanging(c, admins, CLOCK))).isOne();
        assertThat(console.out()).contains("orders  1 ");
        assertThat(console.err()).contains("orders-2 has no leader");
        assertThat(run((c, admins) -> new TxnFindHanging(c, admins, CLOCK), "orders:2"))
                .isOne();
        assertThat(run((c, admins) -> new KafkaTransactions(c, admins, CLOCK), "find-hanging", "--topic", "orders"))
                .isOne();
        assertThat(console.out()).doesNotContain("No transaction hangs");
    }

    @Test
    void abortsOnlyWhatHangs() {
        assertThat(run(TxnAbort::new, "orders:1", "--start-offset", "50")).isZero();
        assertThat(admin.transactions.aborted).containsExactly("7 in orders-1");

        assertThat(run(TxnAbort::new, "orders:0", "--start-offset", "40")).isOne();
        assertThat(console.err()).contains("belongs to 'billing' and is Ongoing");
        assertThat(run(TxnAbort::new, "orders:0", "--start-offset", "41")).isOne();
        assertThat(run(TxnAbort::new, "orders", "--start-offset", "40")).isOne();
        assertThat(admin.transactions.aborted).hasSize(1);
    }

    @Test
    void nothingCountsAsHangingWhileACoordinatorIsMissing() {
        admin.topic("__transaction_state", 3); // the third partition has no leader
        admin.transactions.transactions.remove("billing");

        assertThat(run(TxnAbort::new, "orders:0", "--start-offset", "40")).isOne();
        assertThat(run((c, admins) -> new TxnFindHanging(c, admins, CLOCK))).isOne();

        assertThat(admin.transactions.aborted).isEmpty();
        assertThat(console.out()).isEmpty();
        assertThat(console.err()).contains("__transaction_state-2 has no leader");
    }

    @Test
    void nothingCountsAsHangingWhenACoordinatorMovesDuringTheSearch() {
        admin.topic("__transaction_state", 1);
        admin.transactions.onList = () -> admin.topics.put(
                "__transaction_state",
                new TopicDescription(
                        "__transaction_state",
                        Uuid.ZERO,
                        true,
                        List.of(new PartitionDescription(0, 1, 8, List.of(1), List.of(1)))));

        assertThat(run(TxnAbort::new, "orders:1", "--start-offset", "50")).isOne();

        assertThat(admin.transactions.aborted).isEmpty();
        assertThat(console.err()).contains("has just moved to another broker; try again");
    }

    /** An abort marker would end the producer's next transaction. */
    @Test
    void aTransactionThatEndsDuringTheSearchDoesNotHang() {
        TopicPartition partition = new TopicPartition("orders", 1);
        admin.transactions.onList = () -> admin.transactions.producers.put(
                partition, List.of(new ProducerDescription(7, 3, 5, 1, LONG_AGO_MS, 55)));

        assertThat(run(TxnAbort::new, "orders:1", "--start-offset", "50")).isOne();

        assertThat(admin.transactions.aborted).isEmpty();
        assertThat(console.err()).contains("no open transaction begins at offset 50");
    }
}
