package io.moldau.controller.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicAdoptionTest {

    private static final Uuid ID = new Uuid(1, 1);
    private static final Map<Integer, Assignment> ASSIGNMENTS =
            Map.of(0, Assignment.of(List.of(1, 2)), 1, Assignment.of(List.of(3)));

    private static ClusterImage image(LeaderAndIsr leadershipOfPartition0) {
        TopicImage topic = TopicImage.assigned("t", ID, 0, ASSIGNMENTS);
        PartitionImage partition = Objects.requireNonNull(topic.partition(0));
        ClusterImage empty = ClusterImage.empty("cluster");
        return ClusterDelta.on(
                        empty,
                        List.of(
                                new BrokerAppeared(new BrokerRegistration(2, 1, List.of(), null)),
                                new BrokerAppeared(new BrokerRegistration(3, 1, List.of(), null)),
                                new TopicSet(topic.with(List.of(partition.with(leadershipOfPartition0))))))
                .apply(empty);
    }

    /**
     * Broker 1 died after the topic was read, and broker 3, the only replica of partition 1, is live for the first
     * time.
     */
    @Test
    void aTopicReadBeforeItsLeaderChangedDoesNotBringTheOldLeaderBack() {
        LeaderAndIsr before = LeaderAndIsr.initial(1, List.of(1, 2), 1);
        LeaderAndIsr now = before.next(2, List.of(2), 1);
        StoredTopic read =
                new StoredTopic("t", new TopicNode(ID, ASSIGNMENTS), 0, Map.of(0, before), Optional.of(Set.of(0)));

        ClusterImage image = image(now);
        Decision<Boolean> decision = TopicAdoption.decide(image, List.of(read), Map.of(), new Random(1));
        TopicImage topic = Objects.requireNonNull(
                ClusterDelta.on(image, decision.changes()).apply(image).topic("t"));

        assertThat(Objects.requireNonNull(topic.partition(0)).leadership()).isEqualTo(now);
        assertThat(Objects.requireNonNull(topic.partition(1)).isLedBy(3)).isTrue();
    }
}
