package io.moldau.report;

import io.moldau.admin.MetadataAdmin;
import io.moldau.admin.MetadataAdmin.MigrationStep;
import io.moldau.admin.QuorumDescription;
import io.moldau.admin.QuorumDescription.Replica;
import io.moldau.controller.migration.StoreKind;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** A metadata store in memory: ZooKeeper until a test describes a quorum. */
public final class FakeMetadataStore implements MetadataAdmin {
    public Optional<QuorumDescription> quorum = Optional.empty();
    public final Queue<CompletableFuture<MigrationStep>> steps = new ArrayDeque<>();
    public final List<String> calls = new ArrayList<>();

    /** Three voters, of which 1 leads and 3 is silent, and one observer. */
    public static Optional<QuorumDescription> withSilentVoter(int observer) {
        Replica leader = new Replica(1, new Uuid(0, 1), List.of("B://b1:9092"), 50, 9_000, 9_000);
        return Optional.of(new QuorumDescription(
                leader,
                4,
                50,
                List.of(
                        leader,
                        new Replica(2, new Uuid(0, 2), List.of("B://b2:9092"), 50, 8_900, 8_900),
                        new Replica(3, new Uuid(0, 3), List.of("B://b3:9092"), 42, 1_000, -1)),
                List.of(new Replica(observer, new Uuid(0, 4), List.of(), 49, 8_800, -1))));
    }

    @Override
    public CompletableFuture<Optional<QuorumDescription>> quorum() {
        return CompletableFuture.completedFuture(quorum);
    }

    @Override
    public CompletableFuture<Void> setVoter(int brokerId, boolean votes) {
        calls.add((votes ? "add " : "remove ") + brokerId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<MigrationStep> migrate(int brokerId, StoreKind target) {
        calls.add(brokerId + " to " + target);
        return steps.remove();
    }
}
