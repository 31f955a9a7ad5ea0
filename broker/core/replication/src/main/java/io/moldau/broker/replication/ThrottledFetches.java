package io.moldau.broker.replication;

import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Throttled replicas that are behind and wait while the follower quota is exceeded (KIP-73): requests leave them out,
 * while the other replicas continue. Belongs to one {@link ReplicaFetcher}.
 */
final class ThrottledFetches {

    /** The longest wait before the quota is checked again: an operator may raise or remove the limit meanwhile. */
    private static final long MAX_WAIT_MS = 1_000;

    private final ReplicationQuota quota;
    private final int brokerId;
    private final Loop loop;
    private final ReplicaFetchSession session;
    private final Runnable onReturned;
    private final Set<FetchedReplica> delayed = new LinkedHashSet<>();
    private boolean checkScheduled;

    /** @param onReturned runs when all replicas are back in the session */
    ThrottledFetches(FetcherPorts ports, Loop loop, ReplicaFetchSession session, Runnable onReturned) {
        this.quota = ports.followerQuota();
        this.brokerId = ports.brokerId();
        this.loop = loop;
        this.session = session;
        this.onReturned = onReturned;
    }

    /** Removes lagging throttled replicas from the session while the quota is exceeded. */
    void removeThrottled() {
        if (!quota.isExceeded()) {
            return;
        }
        for (FetchedReplica replica : session.replicas()) {
            if (isThrottled(replica) && replica.lags()) {
                session.remove(replica);
                delayed.add(replica);
            }
        }
        scheduleCheck();
    }

    /** Counts the bytes fetched for a replica, if it is throttled. */
    void countFetched(FetchedReplica replica, int bytes) {
        if (bytes > 0 && isThrottled(replica)) {
            quota.count(bytes);
        }
    }

    /** Does nothing if the replica does not wait here. */
    void remove(FetchedReplica replica) {
        delayed.remove(replica);
    }

    private boolean isThrottled(FetchedReplica replica) {
        return replica.log().isThrottledOn(brokerId);
    }

    private void scheduleCheck() {
        if (!checkScheduled && !delayed.isEmpty()) {
            checkScheduled = true;
            loop.schedule(Math.min(MAX_WAIT_MS, Math.max(1, quota.exceededForMs())), this::check);
        }
    }

    private void check() {
        checkScheduled = false;
        if (quota.isExceeded()) {
            scheduleCheck();
        } else {
            delayed.forEach(session::add);
            delayed.clear();
            onReturned.run();
        }
    }
}
