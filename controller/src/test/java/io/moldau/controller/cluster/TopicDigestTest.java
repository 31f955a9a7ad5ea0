package io.moldau.controller.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterChange.IsrSet;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.TopicDeleted;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.store.DigestNode;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicDigestTest {

    /** As release 0.9.0 writes it for {@link #topic} "t". */
    private static final String SAMPLE = """
            {"version":1,"controller":1,"controller_epoch":4,"broker_epoch":60,"sums":[\
            0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,\
            0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,3660804994033226285,0,0,0,0,0,0,0,0,0,0,0,0,0,0]}""";

    private static final Assignment MOVING = new Assignment(List.of(1, 2, 3), List.of(3), List.of(2));
    private static final LeaderAndIsr STATE =
            new LeaderAndIsr(1, 5, List.of(1), LeaderRecoveryState.RECOVERED, 9, 4, List.of(2), 2, 3);

    private static TopicImage topic(String name) {
        return TopicImage.of(name, new Uuid(1, 2), 7, Map.of(0, MOVING), Map.of(0, STATE));
    }

    private static TopicDigest digest(Collection<TopicImage> topics) {
        TopicDigest.Builder sums = new TopicDigest.Builder();
        topics.forEach(sums::add);
        return sums.build();
    }

    @Test
    void theStoredSampleOpens() {
        DigestNode node = new DigestNode(1, 4, 60, digest(List.of(topic("t"))));

        assertThat(DigestNode.decode(SAMPLE.getBytes(UTF_8))).contains(node);
        assertThat(node.encode()).asString(UTF_8).isEqualTo(SAMPLE);
        assertThat(List.of("", "{", SAMPLE.replace("n\":1", "n\":2"), SAMPLE.replace("[", "[0,")))
                .allMatch(other -> DigestNode.decode(other.getBytes(UTF_8)).isEmpty());
    }

    @Test
    void theDigestFollowsEachChangeAndStillConfirmsOtherTopics() {
        List<PartitionImage> next = List.of(new PartitionImage(0, MOVING, STATE.next(2, List.of(2), 4)));
        List<PartitionImage> added = List.of(new PartitionImage(1, MOVING, null));
        ClusterImage image = ClusterImage.empty("cluster");
        TopicDigest digest = TopicDigest.EMPTY;
        for (List<ClusterChange> changes : List.<List<ClusterChange>>of(
                List.of(new TopicSet(topic("other")), new TopicSet(topic("t")), new PartitionsSet("t", next, false)),
                List.of(new TopicSet(topic("t"))),
                List.of(new IsrSet("t", next), new IsrSet("t", next)),
                List.of(new PartitionsSet("t", added, true)),
                List.of(new AssignmentStored("t", 8)),
                List.of(new DeletionRequested("t")),
                List.of(new TopicDeleted("t"), new TopicSet(topic("t"))),
                List.of(new TopicDeleted("t")))) {
            ClusterDelta delta = ClusterDelta.on(image, changes);
            ClusterImage after = delta.apply(image);
            TopicDigest changed = digest.after(image, delta, after);

            assertThat(changed)
                    .as("%s", changes)
                    .isEqualTo(digest(after.topics().minusAll(after.deleting()).values()));
            assertThat(changed.confirms(digest, "t")).isFalse();
            assertThat(changed.confirms(digest(List.of(topic("other"))), "other"))
                    .isTrue();
            image = after;
            digest = changed;
        }
    }
}
