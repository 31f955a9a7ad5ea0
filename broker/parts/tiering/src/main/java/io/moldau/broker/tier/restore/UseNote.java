package io.moldau.broker.tier.restore;

import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Notes in the metadata store that the partition has a manifest, once its leader has read or written one, or relies on one. */
public final class UseNote implements Duty {

    private final TieredReplica replica;
    private final BucketUse use;
    private boolean noted;

    public UseNote(TieredReplica replica, BucketUse use) {
        this.replica = replica;
        this.use = use;
    }

    @Override
    public String name() {
        return "noting the use of the bucket";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        boolean isUsed =
                replica.manifests().known() != null || replica.log().tier().hasRemoteRecords();
        if (noted || !isUsed || replica.manifests().leaderEpoch() < 0) {
            return null;
        }
        Uuid topicId = Objects.requireNonNull(replica.log().topicId());
        int partition = replica.partition().id().partition();
        return use.isNoted(topicId, partition)
                .thenCompose(exists ->
                        exists ? CompletableFuture.completedFuture(true) : use.note(topicId, List.of(partition)))
                .thenRunAsync(() -> noted = true, replica.loop());
    }
}
