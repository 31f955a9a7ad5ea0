package io.moldau.broker.coordinator.group.assignor;

import io.moldau.broker.coordinator.group.record.PartitionId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Partitions with one number that go to one member together. */
final class Lot {
    final List<PartitionId> partitions;

    /** The member that consumes it now. */
    final @Nullable Share holder;

    /** The members' racks that have a replica; null if all racks are as good. */
    final @Nullable Set<String> racks;

    private @Nullable Share owner;

    Lot(List<PartitionId> partitions, @Nullable Share holder, @Nullable Set<String> racks) {
        this.partitions = partitions;
        this.holder = holder;
        this.racks = racks;
    }

    int number() {
        return partitions.get(0).partition();
    }

    boolean hasOwner() {
        return owner != null;
    }

    /** The member that is to have it. */
    Share owner() {
        return Objects.requireNonNull(owner);
    }

    void giveTo(Share share) {
        owner = share;
    }

    /** Whether it changes hands anyway, so that a further change costs nothing. */
    boolean moves() {
        return owner != holder;
    }

    boolean isNear(Share share) {
        return racks == null || !share.hasRack() || racks.contains(share.rack);
    }
}
