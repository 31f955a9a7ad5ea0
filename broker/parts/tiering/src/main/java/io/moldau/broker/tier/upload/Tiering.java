package io.moldau.broker.tier.upload;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.log.Log;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.config.TopicTiering;
import org.jspecify.annotations.Nullable;

/** What the settings and the role of a replica allow it to do now. On the partition's loop. */
final class Tiering {
    private Tiering() {}

    /** Whether records may go to the bucket, and leave the disk. */
    static boolean isOn(TieredReplica replica) {
        Log log = replica.log();
        return isUsable(replica)
                && TopicTiering.of(log.config()).enabled()
                && !log.config().compaction().enabled()
                && !InternalTopics.contains(log.partition().topic())
                && replica.ports().inForce().getAsBoolean();
    }

    /** Whether the replica leads, and is in charge of the bucket's records; also while those return to the disks. */
    static boolean isInCharge(TieredReplica replica) {
        return replica.manifests().leaderEpoch() >= 0
                && (isOn(replica) || (isUsable(replica) && replica.log().tier().hasRemoteRecords()));
    }

    /** The claimed manifest of a replica that is in charge; otherwise null. */
    static @Nullable Manifest claimed(TieredReplica replica) {
        return isInCharge(replica) ? replica.manifests().claimed() : null;
    }

    /** Whether the log is open, and its settings and its start are known to be its own. */
    static boolean isUsable(TieredReplica replica) {
        Log log = replica.log();
        return !replica.hasEnded()
                && !log.integrity().context().isClosed()
                && log.dir().isOnline()
                && log.mayRemoveRecords()
                && log.head().isSettled();
    }
}
