package io.moldau.controller.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterChange.ReplicasReported;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicDeletionTest {

    private static final Uuid FIRST = new Uuid(1, 1);
    private static final Uuid SECOND = new Uuid(2, 2);

    /** Topic t on broker 1, which is live. */
    private static ClusterImage imageWith(Uuid topicId, ClusterChange... changes) {
        List<ClusterChange> all = new ArrayList<>(List.of(
                new BrokerAppeared(new BrokerRegistration(1, 1, List.of(), null)),
                new TopicSet(TopicImage.assigned("t", topicId, 0, Map.of(0, Assignment.of(List.of(1)))))));
        all.addAll(List.of(changes));
        ClusterImage empty = ClusterImage.empty("cluster");
        return ClusterDelta.on(empty, all).apply(empty);
    }

    private static ErrorCode request(Uuid id) {
        return TopicDeletion.request(imageWith(SECOND), List.of(new TopicReference("t", id)))
                .answer()
                .get(0)
                .error();
    }

    @Test
    void anIdMeansTheTopicThatHasIt() {
        assertThat(request(FIRST)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_ID);
        assertThat(request(SECOND)).isEqualTo(ErrorCode.NONE);
        assertThat(request(Uuid.ZERO)).isEqualTo(ErrorCode.NONE);
    }

    /** The topic was deleted, and another one created with its name, after the marks were listed. */
    @Test
    void marksListedBeforeATopicWasCreatedAgainAreListedAgain() {
        ClusterImage listed = imageWith(FIRST);
        assertThat(TopicDeletion.adopt(listed, List.of("t"), listed).changes())
                .containsExactly(new DeletionRequested("t"));
        Decision<Boolean> decision = TopicDeletion.adopt(imageWith(SECOND), List.of("t"), listed);
        assertThat(decision.answer()).isFalse();
        assertThat(decision.changes()).isEmpty();
        assertThat(decision.leftovers()).isEmpty();
    }

    @Test
    void aTopicWithAReplicaOnAFailedLogDirectoryStays() {
        DeletionRequested marked = new DeletionRequested("t");
        ReplicasReported offline = new ReplicasReported(1, List.of(new TopicPartition("t", 0)), false);
        Map<String, List<String>> nodes = Map.of("t", List.of("/brokers/topics/t"));
        Decision<Map<String, Boolean>> deleted = TopicDeletion.complete(imageWith(FIRST, marked), nodes, Set.of());
        assertThat(deleted.answer()).containsExactly(Map.entry("t", true));
        assertThat(deleted.ops()).hasSize(1);
        Decision<Map<String, Boolean>> refused =
                TopicDeletion.complete(imageWith(FIRST, marked, offline), nodes, Set.of());
        assertThat(refused.answer()).containsExactly(Map.entry("t", false));
        assertThat(refused.ops()).isEmpty();
    }
}
