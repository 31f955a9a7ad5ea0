package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows by checksums that a replica's disk has the bucket's records. Equal leader epochs do not: the disk may be damaged,
 * and a cluster from snapshots writes other records in the same epochs. On the partition's loop.
 */
public final class DiskProof {
    private final TieredReplica replica;
    private final CopyProof proof;
    private @Nullable Manifest compared;
    private Optional<String> result = Optional.empty();

    public DiskProof(TieredReplica replica) {
        this.replica = replica;
        this.proof = new CopyProof(replica);
    }

    /**
     * Why the disk is no copy of the manifest's segments; empty if it is. Reads the log once for each manifest, and fails
     * while a difference waits for an audit.
     *
     * @param isWanted ends the comparison early, with an objection
     */
    public CompletableFuture<Optional<String>> objection(Manifest manifest, BooleanSupplier isWanted) {
        if (manifest.equals(compared)) {
            return completedFuture(result);
        }
        return replica.objects().allSegments(manifest).thenCompose(segments -> {
            CompletableFuture<Optional<String>> first = completedFuture(Optional.empty());
            for (RemoteSegment each : segments) {
                first = first.thenCompose(
                        found -> found.isPresent() ? completedFuture(found) : compare(manifest, each, isWanted));
            }
            return first.thenApply(found -> {
                compared = isWanted.getAsBoolean() ? manifest : null;
                result = found;
                return found;
            });
        });
    }

    private CompletableFuture<Optional<String>> compare(
            Manifest manifest, RemoteSegment segment, BooleanSupplier isWanted) {
        if (!isWanted.getAsBoolean()) {
            return completedFuture(Optional.of("the leader or the topic's settings have changed"));
        }
        return proof.isSame(manifest, segment)
                .thenApply(same -> same
                        ? Optional.empty()
                        : Optional.of("the leader has other records than the bucket at " + segment.offsets()));
    }
}
