package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for one partition. Owned by the partition's loop; bounded by the unanswered requests that
 * connections may have.
 */
final class ParkedRequests {

    private final Log log;
    private final Acknowledgements acknowledgements;
    private final OffsetWaiters deletions;
    private final Loop loop;
    private final FetchWaiters consumers = new FetchWaiters();
    private final FetchWaiters committedConsumers = new FetchWaiters();
    private final FetchWaiters replicas = new FetchWaiters();

    /** Null until this replica gets a batch from a client. */
    private @Nullable VerificationGuard verifications;

    /** The last stable offset when fetches of committed records were last woken. */
    private long notifiedStableOffset;

    ParkedRequests(Log log, Loop loop) {
        this.log = log;
        this.acknowledgements = new Acknowledgements(log);
        this.deletions = new OffsetWaiters();
        this.loop = loop;
        this.notifiedStableOffset = log.lastStableOffset();
    }

    Acknowledgements acknowledgements() {
        return acknowledgements;
    }

    /** DeleteRecords requests that wait for the low watermark (KIP-107). */
    OffsetWaiters deletions() {
        return deletions;
    }

    /** Batches that wait for the coordinators of their transactions. */
    VerificationGuard verifications() {
        if (verifications == null) {
            verifications = new VerificationGuard(log, loop);
        }
        return verifications;
    }

    /** Fetches that wait for the log's end. */
    FetchWaiters replicas() {
        return replicas;
    }

    /** Waiting fetches of this kind of reader. */
    FetchWaiters of(Reader reader) {
        if (reader instanceof Reader.Consumer consumer) {
            return consumer.readCommitted() ? committedConsumers : consumers;
        }
        return replicas;
    }

    /** Whether any parked request has a deadline. */
    boolean hasDeadlines() {
        return !acknowledgements.isEmpty() || !deletions.isEmpty();
    }

    /** Answers the requests whose deadline has passed. */
    void expire(long nowMs) {
        acknowledgements.expire(nowMs);
        deletions.expire(nowMs);
    }

    /** Answers every request: this replica does not lead any more. */
    void refuseAll() {
        if (verifications != null) {
            verifications.refuseAll();
        }
        acknowledgements.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        deletions.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        wakeFetches();
    }

    /** Makes the next fetch of every session read this partition again. */
    void changed() {
        consumers.changed();
        committedConsumers.changed();
        replicas.changed();
    }

    /** Wakes the fetches of all consumers: records have come from the bucket. */
    void wakeReaders() {
        consumers.wakeAll();
        committedConsumers.wakeAll();
    }

    /** Wakes every waiting fetch. */
    void wakeFetches() {
        consumers.wakeAll();
        committedConsumers.wakeAll();
        replicas.wakeAll();
    }

    /**
     * Wakes the fetches of consumers: the high watermark or the log's start has moved. Fetches of committed records
     * stay parked while an open transaction holds the last stable offset back.
     */
    void wakeConsumers() {
        consumers.wakeAll();
        long stableOffset = log.lastStableOffset();
        if (stableOffset == notifiedStableOffset) {
            committedConsumers.changed();
        } else {
            notifiedStableOffset = stableOffset;
            committedConsumers.wakeAll();
        }
    }

    /** Whether no request and no fetch session waits for the partition. */
    boolean isEmpty() {
        return !hasDeadlines()
                && consumers.size() + committedConsumers.size() + replicas.size() == 0
                && (verifications == null || verifications.isBlank());
    }
}
