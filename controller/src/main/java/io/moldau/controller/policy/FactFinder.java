package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link BrokerFact} from which all of a decision's writes follow. It checks each derived state against the
 * decided one, so the elections need not know of facts.
 */
public final class FactFinder {

    private final ClusterImage before;
    private final ClusterImage next;

    /** The topics as a new controller has found them. */
    private final Map<String, TopicImage> adopted = new HashMap<>();

    private final Set<Integer> dead = new TreeSet<>();
    private final Map<String, BitSet> joined = new TreeMap<>();
    private int returned;

    private FactFinder(ClusterImage before, ClusterImage next) {
        this.before = before;
        this.next = next;
    }

    /** Empty unless the decision, which leads from {@code before} to {@code next}, is exactly one fact. */
    public static Optional<BrokerFact> of(ClusterImage before, Decision<?> decision, ClusterImage next) {
        FactFinder finder = new FactFinder(before, next);
        return decision.leftovers().isEmpty() && decision.changes().stream().allMatch(finder::note)
                ? finder.candidate()
                        .filter(fact -> finder.explains(fact, decision.ops().size()))
                : Optional.empty();
    }

    /** Returns whether a fact can stand for the change. */
    private boolean note(ClusterChange change) {
        if (change instanceof ClusterChange.TopicSet set) {
            adopted.put(set.topic().name(), set.topic());
            return before.topics().isEmpty();
        } else if (change instanceof ClusterChange.PartitionsSet set) {
            return !set.fresh() && set.partitions().stream().allMatch(each -> noteDead(set.topic(), each));
        } else if (change instanceof ClusterChange.IsrSet set) {
            return set.partitions().stream().allMatch(each -> noteJoined(set.topic(), each));
        }
        return change instanceof ClusterChange.BrokerGone;
    }

    private boolean noteDead(String topic, PartitionImage changed) {
        PartitionImage old = earlier(topic, changed.partition());
        LeaderAndIsr state = old == null ? null : old.leadership();
        if (state == null) {
            return false;
        }
        for (int member : state.isr()) {
            if (!next.isLive(member)) {
                dead.add(member);
            }
        }
        return true;
    }

    /** Before a broker gives up a moving partition's log, it reads the ISR from the store, which must not lack it. */
    private boolean noteJoined(String topic, PartitionImage changed) {
        List<Integer> isr = Objects.requireNonNull(changed.leadership()).isr();
        if (isr.isEmpty() || !changed.assignment().isSettled()) {
            return false;
        }
        returned = isr.get(isr.size() - 1);
        joined.computeIfAbsent(topic, first -> new BitSet()).set(changed.partition());
        return true;
    }

    private @Nullable PartitionImage earlier(String name, int partition) {
        TopicImage topic = adopted.isEmpty() ? before.topic(name) : adopted.get(name);
        return topic == null ? null : topic.partition(partition);
    }

    private Optional<BrokerFact> candidate() {
        if (dead.isEmpty() == joined.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                dead.isEmpty()
                        ? new BrokerFact.Return(next.controllerEpoch(), returned, joined)
                        : new BrokerFact.Death(
                                next.controllerEpoch(),
                                List.copyOf(dead),
                                next.shuttingDown().stream().sorted().toList()));
    }

    /** Each changed state takes one write, so equal numbers show that the decision writes nothing else. */
    private boolean explains(BrokerFact fact, int writes) {
        int changed = 0;
        for (String name : joined.isEmpty() ? next.topics().keySet() : joined.keySet()) {
            if (next.deleting().contains(name)) {
                continue;
            }
            for (PartitionImage decided :
                    Objects.requireNonNull(next.topic(name)).partitions().values()) {
                PartitionImage old = earlier(name, decided.partition());
                if (old == null) {
                    return false;
                }
                LeaderAndIsr derived = fact.after(name, old);
                if (!decided.equals(derived == null ? old : old.with(derived))) {
                    return false;
                }
                changed += derived == null ? 0 : 1;
            }
        }
        return changed == writes;
    }
}
