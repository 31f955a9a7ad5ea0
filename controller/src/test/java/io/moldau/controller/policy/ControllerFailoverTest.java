package io.moldau.controller.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.ConfigSet;
import io.moldau.controller.cluster.ClusterChange.ControllerElected;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@NullUnmarked
class ControllerFailoverTest {

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 2"})
    void aKilledLeaderYieldsUnlessTheControllerWasKilledToo(int controller, int leader) {
        assertThat(afterKillOfBroker1(controller, 1, false).leader()).isEqualTo(leader);
    }

    @Test
    void aKilledFollowerThatMaySetItsLogAsideLeavesTheIsr() {
        assertThat(afterKillOfBroker1(1, 2, false).isr()).containsExactly(1, 2);
        assertThat(afterKillOfBroker1(1, 2, true).isr()).containsExactly(2);
    }

    private static LeaderAndIsr afterKillOfBroker1(int controller, int leader, boolean unconfirmed) {
        var begun = new Decision.Builder().change(new ControllerElected(controller, 2));
        begun.change(new ConfigSet(ConfigEntity.topic("t"), Map.of(TopicConfig.UNCONFIRMED, "" + unconfirmed)));
        for (int id = 1; id <= 3; id++) {
            begun.change(new BrokerAppeared(new BrokerRegistration(id, id, List.of(), null, false, true, 0, id == 1)));
        }
        ClusterImage image = begun.appliedTo(ClusterImage.empty("cluster"));
        var topic = new StoredTopic(
                "t",
                new TopicNode(new Uuid(1, 1), Map.of(0, Assignment.of(List.of(1, 2)))),
                0,
                Map.of(0, LeaderAndIsr.initial(leader, List.of(1, 2), 1)),
                Optional.of(Set.of(0)));

        var decision = ControllerFailover.adoptTopics(image, List.of(topic), new SplittableRandom(1));

        ClusterImage next = ClusterDelta.on(image, decision.changes()).apply(image);
        return Reassignment.find(next, new TopicPartition("t", 0)).leadership();
    }
}
