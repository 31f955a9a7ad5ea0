package io.moldau.broker.snapshot;

import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SnapshotsTest {

    private static final BrokerConfig CONFIG = BrokerConfig.of(Map.of());

    private final PartitionFixture fixture = new PartitionFixture(2);
    private final GroupCoordinatorKind groupKind = new GroupCoordinatorKind(
            CONFIG.groups(), new FakeSurroundings().ports(), fixture.scheduler.clock(), () -> new SplittableRandom(1));
    private final Coordinators<GroupShard> groups = new Coordinators<>(
            groupKind,
            CONFIG.coordinator(),
            fixture.partitions().shards().stream().map(PartitionShard::loop).toList(),
            fixture.scheduler.clock());
    private final Snapshots snapshots = new Snapshots(
            fixture.partitions(),
            fixture.store(),
            groups,
            List.of(groups),
            Optional::empty,
            fixture.controllerLoop,
            fixture.scheduler.clock());

    private BrokerSnapshot latest() {
        CompletableFuture<BrokerSnapshot> taken = snapshots.latest();
        fixture.scheduler.runReady();
        return taken.join();
    }

    @Test
    void sharesOneSnapshotForASecond() {
        fixture.lead(ZERO);
        BrokerSnapshot first = latest();
        fixture.lead(ONE);
        fixture.scheduler.clock().advance(999);
        assertThat(latest()).isSameAs(first);
        assertThat(first.replicas()).containsOnlyKeys(ZERO);
        fixture.scheduler.clock().advance(1);
        assertThat(latest().replicas()).containsOnlyKeys(ZERO, ONE);
    }

    @Test
    void concurrentCallersShareOneSnapshot() {
        CompletableFuture<BrokerSnapshot> first = snapshots.latest();
        fixture.scheduler.clock().advance(10_000);
        assertThat(snapshots.latest()).isSameAs(first).isNotDone();
    }

    /** If each of them waited, this would take two days. */
    @Test
    @Timeout(300)
    void metricsDoNotWaitOneAfterTheOther() {
        fixture.lead(ZERO);
        BrokerSnapshot first = latest();
        assertThat(snapshots.await()).isSameAs(first);
        fixture.scheduler.clock().advance(1_000);
        CompletableFuture<BrokerSnapshot> unused = snapshots.latest();
        fixture.scheduler.clock().advance(2_000);

        for (int i = 0; i < 100_000; i++) {
            assertThat(snapshots.await()).isSameAs(first);
        }
    }

    @Test
    void describesMoreReplicasThanALoopDoesAtOnce() {
        int partitions = 1_100;
        for (int i = 0; i < partitions; i++) {
            fixture.lead(new TopicPartition("many", i));
        }
        assertThat(latest().replicas()).hasSize(partitions);
        assertThat(latest().logDirs()).containsExactly(new LogDirRow("disk", true));
    }
}
