package io.moldau.broker.tier.restore;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.partition.LostLogs;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the strays that the bucket has lost with the manifest: their alarm would end as if they had been discarded. */
public final class LostStrays implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(LostStrays.class);

    private final TieredReplica replica;
    private final LostLogs lostLogs;

    public LostStrays(TieredReplica replica, LostLogs lostLogs) {
        this.replica = replica;
        this.lostLogs = lostLogs;
    }

    @Override
    public String name() {
        return "looking for lost strays";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Set<ManifestPage> missed = replica.manifests().missedStrays();
        if (replica.manifests().leaderEpoch() < 0) {
            missed.clear(); // another leader may discard them
        }
        Manifest known = replica.manifests().known();
        if (missed.isEmpty() || known == null || !isRebuilt()) {
            return null;
        }
        Log log = replica.log();
        for (ManifestPage page : missed) {
            OffsetRange offsets = offsetsOf(page);
            if (known.setAside().stream()
                    .noneMatch(aside -> offsetsOf(aside.page()).contains(offsets))) {
                LOG.error("{}: the bucket has lost the stray with {}", log.partition(), offsets);
                lostLogs.onShortLeader(log.partition(), log.dir());
            }
        }
        missed.clear();
        return null;
    }

    /** A claim rebuilds the manifest from the objects that are left, also if it then fails for lost records. */
    private boolean isRebuilt() {
        return replica.manifests().claimed() != null
                || replica.failures().stream().anyMatch(TieredReplica.Failure::isLoss);
    }

    private static OffsetRange offsetsOf(ManifestPage page) {
        return new OffsetRange(page.baseOffset(), page.endOffset());
    }
}
