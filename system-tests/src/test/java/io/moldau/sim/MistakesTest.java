package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.api.ApiKey;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The mistakes of people do what they say, and the rule of acknowledged records objects when it has to. */
@ExtendWith(QuietLog.class)
class MistakesTest {

    private static final String LOG = "orders-0";

    private final World world = new World(1);
    private final SimWriter writer;

    MistakesTest() {
        world.addBrokers(3);
        world.records().keep("orders");
        writer = world.writer("orders", 1, Acks.ALL);
        writeMore();
    }

    private void writeMore() {
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before + 20, 60_000, "more records");
    }

    private void killAll() {
        world.brokers().forEach(SimNode::kill);
    }

    @Test
    void theRuleObjectsWhenTheLastCopyVanishesWithoutAFault() {
        killAll();
        world.broker(1).disk().remove(LOG);
        world.broker(2).disk().remove(LOG);
        world.records().requireOnDisk();

        world.broker(3).disk().remove(LOG);

        assertThatThrownBy(world.records()::requireOnDisk).hasMessageContaining("is on no disk");
    }

    @Test
    void aLogThatIsSetAsideCountsAndOneThatWaitsForItsDeletionDoesNot() throws IOException {
        killAll();
        String renamed = LOG + "." + "0".repeat(32);
        for (SimNode node : world.brokers()) {
            node.disk().rename(LOG, renamed + "-stray");
        }
        world.records().requireOnDisk();

        for (SimNode node : world.brokers()) {
            node.disk().rename(renamed + "-stray", renamed + "-delete");
        }

        assertThatThrownBy(world.records()::requireOnDisk).hasMessageContaining("is on no disk");
    }

    @Test
    void aFaultThatRemovesTheLastCopyReleasesOnlyThoseRecords() {
        SimDisk.Copy earlier = world.broker(1).disk().copy(LOG);
        writeMore();
        killAll();
        long all = world.records().count();

        world.diskMistakes().remove(2, 0, LOG);
        world.diskMistakes().remove(3, 0, "");
        assertThat(world.records().count()).isEqualTo(all);
        world.diskMistakes().restore(1, 0, earlier);

        assertThat(world.records().count()).isBetween(20L, all - 1);
        world.records().requireOnDisk();
    }

    @Test
    void aUsersDeletionReleasesTheRecordsButNotThoseOfTheNextTopic() {
        world.operator().deleteTopic("orders");
        world.runUntil(world.operator()::isDone, 30_000, "the deletion");
        assertThat(world.records().count()).isZero();

        world.runUntil(() -> world.records().count() > 0, 60_000, "records of the next topic");
        world.records().requireOnDisk();
    }

    @Test
    void aBrokerRefusesAnotherClustersStoreAndStartsWhenItsOwnIsBack() {
        killAll();
        world.storeMistakes().swap("orders");
        world.broker(1).start();
        world.runUntil(() -> !world.broker(1).refusals().isEmpty(), 30_000, "a refusal");
        assertThat(world.broker(1).refusals().get(0)).contains("belongs to cluster");

        world.storeMistakes().putBack();
        world.brokers().forEach(SimNode::ensureRunning);

        writeMore();
        world.reviewEnd();
    }

    @Test
    void lateRequestsReachTheirBrokers() {
        LateRequests late = world.recordRequests(ApiKey.LEADER_AND_ISR, ApiKey.UPDATE_METADATA);
        world.broker(2).restart();
        world.runFor(3_000);
        int count = late.count();

        late.deliver();

        world.runUntil(() -> late.answered() == count, 10_000, "an answer to each");
        assertThat(count).isPositive();
        writeMore();
    }

    @Test
    void aDuplicateAtAnotherAddressIsRefused() {
        SimNode twin = world.duplicate(2, true, false);

        world.runUntil(() -> !twin.refusals().isEmpty(), 30_000, "a refusal");

        assertThat(twin.refusals().get(0)).contains("broker id 2");
        writeMore();
    }
}
