package io.moldau.broker.api.fetch;

import io.moldau.broker.api.fetch.ReplicaSelectorPort.Client;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.ReplicaChoice;
import io.moldau.broker.partition.ReplicaChoice.Candidate;
import io.moldau.broker.plugin.Plugin;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Asks a replica selector, and remembers its answers for a short time, as no fetch waits for it. Any thread; the answers
 * for a partition belong to its loop.
 */
public final class ReplicaSelections {

    static final int REMEMBERED_MS = 5_000;

    /** For each loop. The leader serves those for whom there is no room. */
    static final int MAX_ANSWERS = 10_000;

    /** Of a client's id and rack together, which an answer keeps in memory. */
    private static final int MAX_NAME_CHARS = 512;

    /** Comparable, so that a hash table stays fast when a client chooses names with equal hashes. */
    private record Key(TopicPartition partition, Client client) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            int order = client.clientId().compareTo(other.client.clientId());
            return order != 0 ? order : client.rack().compareTo(other.client.rack());
        }
    }

    private final Plugin<ReplicaSelectorPort> selector;
    private final Supplier<MetadataImage> cluster;
    private final Map<Loop, Map<Key, Integer>> answers = new HashMap<>();

    /** Knows no answer yet; {@code loops} are those of the partitions. */
    public ReplicaSelections(
            Plugin<ReplicaSelectorPort> selector, Supplier<MetadataImage> cluster, List<? extends Loop> loops) {
        this.selector = selector;
        this.cluster = cluster;
        loops.forEach(loop -> answers.put(loop, new HashMap<>()));
    }

    ReplicaChoice of(Client client) {
        if (client.clientId().length() + client.rack().length() > MAX_NAME_CHARS) {
            return (partition, loop, candidates) -> ReplicaChoice.LEADER;
        }
        return (partition, loop, candidates) -> choose(new Key(partition, client), loop, candidates);
    }

    private int choose(Key key, Loop loop, Supplier<List<Candidate>> candidates) {
        Map<Key, Integer> known = Objects.requireNonNull(answers.get(loop));
        Integer answer = known.get(key);
        if (answer != null) {
            return answer;
        } else if (known.size() >= MAX_ANSWERS) {
            return ReplicaChoice.LEADER;
        }
        known.put(key, ReplicaChoice.UNDECIDED);
        List<Candidate> now = candidates.get();
        selector.call(
                key.client().identity().principal().toString(),
                port -> port.select(
                        key.partition(), key.client(), now, cluster.get().brokers()),
                loop,
                (chosen, failure) -> {
                    known.put(key, chosen == null ? ReplicaChoice.LEADER : Math.max(chosen, ReplicaChoice.LEADER));
                    loop.schedule(REMEMBERED_MS, () -> known.remove(key));
                });
        return ReplicaChoice.UNDECIDED;
    }
}
