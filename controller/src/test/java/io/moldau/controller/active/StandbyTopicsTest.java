package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreReads;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StandbyTopicsTest extends StoreFixture {
    private final List<String> readPaths = new ArrayList<>();
    private final StandbyTopics standby = new StandbyTopics(new LocalReads(), loop);

    @BeforeEach
    void standBy() {
        for (String topic : List.of("a", "b")) {
            write(
                    other,
                    StoreOp.create(
                            StorePaths.topic(topic),
                            new TopicNode(null, Map.of(0, Assignment.of(List.of(1)))).encode()));
            write(other, StoreOp.create(StorePaths.partitions(topic), StoreOp.NO_DATA));
            addPartition(topic, 0);
        }
        loop.call(standby::standBy);
        scheduler.advance(StandbyTopics.REFRESH_DELAY_MS);
    }

    @Test
    void aNewControllerReadsOnlyTheTopicsThatHaveJustChanged() {
        write(other, StoreOp.set(StorePaths.partitionState("b", 0), ledBy(2), 0));

        assertThat(take()).isEqualTo(stored());
        assertThat(readPaths).containsExactly(StorePaths.topic("b"), StorePaths.partitionState("b", 0));
    }

    @Test
    void earlierChangesAreReadInAdvanceAndLeaveOneWatch() {
        for (int partition = 1; partition < 3; partition++) {
            addPartition("a", partition);
            scheduler.advance(StandbyTopics.REFRESH_DELAY_MS);
        }

        assertThat(take()).isEqualTo(stored());
        assertThat(readPaths).isEmpty();
        assertThat(tree.watches(StorePaths.partitionState("a", 0))).isEqualTo(1);
    }

    private void addPartition(String topic, int partition) {
        write(other, StoreOp.create(StorePaths.partition(topic, partition), StoreOp.NO_DATA));
        write(other, StoreOp.create(StorePaths.partitionState(topic, partition), ledBy(1)));
    }

    private static byte[] ledBy(int leader) {
        return PartitionStateNode.encode(
                new LeaderAndIsr(leader, 0, List.of(leader), LeaderRecoveryState.RECOVERED, 0, 1, List.of(), -1, -1));
    }

    private Outcome<List<StoredTopic>> take() {
        readPaths.clear();
        return ask(done -> standby.take(List.of("a", "b"), done));
    }

    private Outcome<List<StoredTopic>> stored() {
        return ask(done -> TopicReader.read(other, List.of("a", "b"), done));
    }

    private final class LocalReads implements StoreReads {
        @Override
        public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
            readPaths.add(path);
            store.read(path, watch, done);
        }

        @Override
        public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
            store.children(path, watch, done);
        }

        @Override
        public boolean readsLocally() {
            return true;
        }
    }
}
