package io.moldau.broker.control;

import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Role;
import io.moldau.controller.active.HangWatch;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the partitions that this broker leads with their states in the metadata store. On the controller loop. */
public final class LeadershipCheck implements HangWatch.Roles {

    private record Led(TopicPartition partition, int epoch) {
        String path() {
            return StorePaths.partitionState(partition.topic(), partition.partition());
        }
    }

    private final Partitions partitions;
    private final MetadataStore store;
    private final Loop loop;

    public LeadershipCheck(Partitions partitions, MetadataStore store, Loop loop) {
        this.partitions = partitions;
        this.store = store;
        this.loop = loop;
    }

    @Override
    public void check(Consumer<Outcome<Boolean>> done) {
        Gather.<PartitionShard, List<Led>>each(
                loop,
                partitions.shards(),
                (shard, result) -> shard.loop().execute(() -> result.accept(ledIn(shard))),
                all -> compare(all.stream().flatMap(List::stream).toList(), done));
    }

    private static List<Led> ledIn(PartitionShard shard) {
        return shard.partitions().stream()
                .filter(each -> each.role() instanceof Role.Leader leader
                        && leader.replicas().size() > 1)
                .map(each -> new Led(each.id(), each.role().leaderEpoch()))
                .toList();
    }

    private void compare(List<Led> led, Consumer<Outcome<Boolean>> done) {
        if (led.isEmpty()) {
            done.accept(Outcome.done(true));
            return;
        }
        // This broker's view of the store may lag behind. A transaction without effect makes it catch up.
        store.commit(List.of(new StoreOp.Check(StorePaths.TOPICS, StoreOp.ANY_VERSION)), synced -> {
            if (!synced.isDone()) {
                done.accept(synced.map(none -> false));
                return;
            }
            // The facts first: one that is gone by then has reached the states.
            BulkRead.nodes(
                    store,
                    Stream.concat(
                                    Stream.of(StorePaths.CONTROLLER_EPOCH),
                                    led.stream().map(Led::path))
                            .toList(),
                    read -> done.accept(read.map(nodes -> !countsAsDead(nodes.get(StorePaths.CONTROLLER_EPOCH))
                            && led.stream().noneMatch(each -> isReplaced(each, nodes.get(each.path()))))));
        });
    }

    private boolean countsAsDead(@Nullable StoredNode epoch) {
        return epoch != null
                && ControllerEpochNode.facts(epoch.data()).stream()
                        .anyMatch(fact -> fact instanceof BrokerFact.Death death
                                && death.dead().contains(partitions.brokerId()));
    }

    private boolean isReplaced(Led led, @Nullable StoredNode node) {
        LeaderAndIsr stored = node == null ? null : PartitionStateNode.decode(led.partition(), node);
        return stored != null && stored.leaderEpoch() > led.epoch() && stored.leader() != partitions.brokerId();
    }
}
