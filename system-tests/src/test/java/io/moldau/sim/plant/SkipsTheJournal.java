package io.moldau.sim.plant;

import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.sim.World;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullUnmarked;

/** A coordinator changes a group of the consumer protocol in its memory alone. */
@NullUnmarked
public final class SkipsTheJournal implements Plant {
    private static final String GROUP = "shop";

    /** The record that the log does not get, of a member's id and its assignment. */
    private final BiFunction<String, MemberAssignment, GroupRecord> change;

    private SkipsTheJournal(BiFunction<String, MemberAssignment, GroupRecord> change) {
        this.change = change;
    }

    /** It frees the partitions that a member is revoking. */
    public static Plant whenItFreesPartitions() {
        return new SkipsTheJournal((member, held) -> new ConsumerGroupRecord.Assignment(
                GROUP,
                member,
                new MemberAssignment(
                        held.epoch(), held.previousEpoch(), held.state(), held.assigned(), new TreeMap<>())));
    }

    /** It drops the target of a member that revokes. */
    public static Plant whenItDropsATarget() {
        return new SkipsTheJournal((member, held) -> new ConsumerGroupRecord.Target(GROUP, member, null));
    }

    @Override
    public void sow(World world) {
        world.afterEachEvent(() -> world.coordinator(GROUP)
                .map(Replays::stateOf)
                .ifPresent(state -> {
                    StoredConsumerGroup group = state.consumerGroup(GROUP);
                    for (String member :
                            group == null ? Set.<String>of() : group.members().keySet()) {
                        if (!group.assignment(member).revoking().isEmpty()) {
                            state.replay(change.apply(member, group.assignment(member)));
                        }
                    }
                }));
    }
}
