package io.moldau.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.MetadataAdmin.MigrationStep;
import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.FakeAdmin;
import io.moldau.report.FakeMetadataStore;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class QuorumCommandsTest {
    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();

    @Test
    void statusShowsWhoAnswersAndHowManyVotersMayFail() {
        admin.store.quorum = FakeMetadataStore.withSilentVoter(4);

        assertThat(console.run(c -> new QuorumDescribe(c, any -> admin))).isZero();
        assertThat(console.out()).isEqualTo("""
                Leader 1 in term 4, 50 entries committed; 0 more of 3 voters may fail
                BROKER  ROLE      ANSWERS  LAG  ADDRESS
                1       leader    true     0    B://b1:9092
                2       follower  true     0    B://b2:9092
                3       follower  false    8    B://b3:9092
                4       observer  true     1
                """);
    }

    @Test
    void statusSaysThatTheClusterUsesZooKeeper() {
        assertThat(console.run(c -> new QuorumDescribe(c, any -> admin))).isOne();
        assertThat(console.err()).contains("in ZooKeeper");
    }

    @Test
    void addsAndRemovesVoters() {
        console.run(c -> QuorumAlter.add(c, any -> admin), "4");
        console.run(c -> QuorumAlter.remove(c, any -> admin), "3");

        assertThat(admin.store.calls).containsExactly("add 4", "remove 3");
    }

    @Test
    void migrateContinuesWithAnotherBrokerWhenItsOwnDies() {
        admin.brokers.add(new BrokerDescription(2, "there", 9092, null));
        admin.store.steps.add(CompletableFuture.completedFuture(new MigrationStep(false, "Copying")));
        admin.store.steps.add(CompletableFuture.failedFuture(new ApiException(ErrorCode.NETWORK_EXCEPTION)));
        admin.store.steps.add(CompletableFuture.completedFuture(new MigrationStep(true, "Done")));

        assertThat(migrate("zookeeper")).isZero();
        assertThat(admin.store.calls).containsExactly("1 to ZooKeeper", "1 to ZooKeeper", "2 to ZooKeeper");
        assertThat(console.out()).startsWith("Copying\nDone\n").contains("without quorum.voters");
    }

    @Test
    void migrateNamesAKafkaBroker() {
        admin.store.steps.add(CompletableFuture.failedFuture(new ApiException(ErrorCode.UNSUPPORTED_VERSION)));

        assertThat(migrate("quorum")).isOne();
        assertThat(console.err()).contains("broker 1 runs Apache Kafka");
    }

    private int migrate(String target) {
        return console.run(c -> new Migrate(c, any -> admin, pause -> {}), "--to", target);
    }
}
