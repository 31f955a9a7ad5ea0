package io.moldau.broker.api.fetch;

import static io.moldau.broker.partition.ReplicaChoice.LEADER;
import static io.moldau.broker.partition.ReplicaChoice.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaSelectionsTest {

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("partitions");
    private final HeldCalls threads = new HeldCalls(scheduler.background());
    private int calls;
    private final ReplicaSelectorPort byRack = (partition, client, candidates, cluster) -> {
        calls++;
        return Integer.parseInt(client.rack());
    };
    private final ReplicaSelections selections =
            new ReplicaSelections(threads.offer(byRack, scheduler.clock()), () -> MetadataImage.EMPTY, List.of(loop));

    private int choose(String user, String rack, int partition) {
        var client = new ReplicaSelectorPort.Client(
                Identity.of(new Principal("User", user)), "id", rack, InetAddress.getLoopbackAddress(), "PLAINTEXT");
        List<Integer> chosen = new ArrayList<>();
        loop.call(() -> chosen.add(selections.of(client).choose(new TopicPartition("t", partition), loop, List::of)));
        scheduler.runReady();
        return chosen.get(0);
    }

    @Test
    void anAnswerHoldsForItsClientAndPartitionForAWhile() {
        assertThat(choose("a", "2", 0)).isEqualTo(UNDECIDED);
        assertThat(choose("a", "2", 0)).isEqualTo(2);
        assertThat(calls).isOne();
        assertThat(choose("a", "2", 1)).isEqualTo(UNDECIDED);
        assertThat(choose("b", "2", 0)).isEqualTo(UNDECIDED);
        scheduler.advance(ReplicaSelections.REMEMBERED_MS + 1);
        assertThat(choose("a", "2", 0)).isEqualTo(UNDECIDED);
    }

    @Test
    void theLeaderServesIfTheSelectorThrowsOrHangs() {
        threads.hold("User:slow");
        for (int expected : List.of(UNDECIDED, LEADER)) {
            assertThat(choose("a", "no number", 0)).isEqualTo(expected);
            assertThat(choose("slow", "2", 0)).isEqualTo(UNDECIDED);
        }
        assertThat(threads.count()).isOne();
        scheduler.advance(HeldCalls.TIMEOUT_MS + 1);
        assertThat(choose("slow", "2", 0)).isEqualTo(LEADER);
    }

    @Test
    void theAnswersAreBounded() {
        assertThat(choose("a", "0".repeat(600), 0)).isEqualTo(LEADER);
        for (int partition = 0; partition < ReplicaSelections.MAX_ANSWERS; partition++) {
            choose("a", "2", partition);
        }
        assertThat(choose("b", "2", 0)).isEqualTo(LEADER);
        assertThat(calls).isEqualTo(ReplicaSelections.MAX_ANSWERS);
    }
}
