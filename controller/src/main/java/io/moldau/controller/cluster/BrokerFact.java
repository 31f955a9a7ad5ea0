package io.moldau.controller.cluster;

import io.moldau.protocol.runtime.Ordered;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One event of brokers that changes the states of many partitions. The controller stores and sends it in their place,
 * and each broker derives the states. Immutable, for any thread.
 *
 * <p>The derivations are part of a stored format, so they share no code with the elections. A second application of a
 * fact changes nothing, which lets a new controller finish the writes of the last one.
 */
public sealed interface BrokerFact {

    /** The partition's state after this fact; null if the fact leaves it as it is. */
    @Nullable
    LeaderAndIsr after(String topic, PartitionImage partition);

    /**
     * Brokers leave every ISR that has another member, and the first remaining replica replaces a dead leader.
     *
     * @param stopping the brokers in controlled shutdown, which lead only if no other one can
     */
    record Death(int controllerEpoch, List<Integer> dead, List<Integer> stopping) implements BrokerFact {

        public Death {
            dead = List.copyOf(dead);
            stopping = List.copyOf(stopping);
        }

        @Override
        public @Nullable LeaderAndIsr after(String topic, PartitionImage partition) {
            LeaderAndIsr now = partition.leadership();
            if (now == null || !now.hasLeader()) {
                return null;
            }
            List<Integer> rest = BrokerLists.filter(now.isr(), id -> !dead.contains(id));
            if (rest.size() == now.isr().size()) {
                return null;
            } else if (rest.isEmpty()) {
                return now.next(LeaderAndIsr.NO_LEADER, now.isr(), controllerEpoch);
            }
            int leader = rest.contains(now.leader()) ? now.leader() : successor(partition.replicas(), rest);
            return now.next(leader, rest, controllerEpoch);
        }

        private int successor(List<Integer> replicas, List<Integer> isr) {
            List<Integer> candidates = BrokerLists.filter(replicas, isr::contains);
            for (int id : candidates) {
                if (!stopping.contains(id)) {
                    return id;
                }
            }
            return (candidates.isEmpty() ? isr : candidates).get(0);
        }
    }

    /**
     * A broker joins ISRs, as their leaders have proposed.
     *
     * @param partitions their numbers by topic; callers never change the sets
     */
    record Return(int controllerEpoch, int broker, Map<String, BitSet> partitions) implements BrokerFact {

        public Return {
            partitions = Ordered.copyOf(partitions);
        }

        @Override
        public @Nullable LeaderAndIsr after(String topic, PartitionImage partition) {
            LeaderAndIsr now = partition.leadership();
            BitSet numbers = partitions.get(topic);
            if (now == null
                    || numbers == null
                    || !numbers.get(partition.partition())
                    || now.isr().contains(broker)) {
                return null;
            }
            List<Integer> larger = new ArrayList<>(now.isr());
            larger.add(broker);
            return now.withIsr(larger, LeaderRecoveryState.RECOVERED, controllerEpoch);
        }
    }
}
