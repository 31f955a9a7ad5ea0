package io.moldau.broker.share;

import io.moldau.config.ShareSettings;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/** Spreads the records of a share partition over the members that want them. Owned by the partition's loop. */
final class MemberRotation {
    /** The one that was served longest ago comes first. */
    private final Set<Attachment> attachments = new LinkedHashSet<>();

    private final Loop loop;

    MemberRotation(Loop loop) {
        this.loop = loop;
    }

    void add(Attachment attachment) {
        attachments.add(attachment);
    }

    void remove(Attachment attachment) {
        attachments.remove(attachment);
    }

    boolean isEmpty() {
        return attachments.isEmpty();
    }

    void onServed(Attachment attachment) {
        attachments.remove(attachment);
        attachments.add(attachment);
    }

    int waiters() {
        int waiters = 0;
        for (Attachment attachment : attachments) {
            waiters += attachment.isWaiting() ? 1 : 0;
        }
        return waiters;
    }

    /** How many locks each member may hold: an equal part for each that waits or has asked lately, if several do. */
    long fairShare(ShareSettings settings, long nowMs) {
        int rivals = 0;
        for (Attachment attachment : attachments) {
            rivals += attachment.wake != null || nowMs - attachment.askedMs < settings.lockDurationMs() ? 1 : 0;
        }
        return rivals <= 1 ? Integer.MAX_VALUE : Math.max(1, settings.maxLocks() / rivals);
    }

    /** How many records are kept for those that were woken. */
    long promised(long fairShare) {
        long promised = 0;
        for (Attachment attachment : attachments) {
            promised += attachment.hasTurn ? Math.min(attachment.wanted, fairShare) : 0;
        }
        return promised;
    }

    /**
     * Brings the waiters with a minimum of bytes up to date, and wakes those that have only waited for the loading.
     *
     * @param readyBytes reads the log, so it is asked at most once
     */
    void offer(long supply, LongSupplier readyBytes) {
        long bytes = -1;
        for (Attachment attachment : attachments) {
            if (attachment.countsBytes() && attachment.isWaiting()) {
                bytes = bytes < 0 ? readyBytes.getAsLong() : bytes;
                attachment.offer(supply, bytes);
            } else if (attachment.waitsOnlyForLoading() && attachment.isWaiting() && !attachment.isLoading()) {
                attachment.giveTurn(loop);
            }
        }
    }

    /** Wakes as many waiters as it takes to fetch {@code supply} records. */
    void wake(long supply, long fairShare, Window window) {
        long left = supply - promised(fairShare);
        for (Attachment attachment : attachments) {
            if (left <= 0) {
                return;
            } else if (attachment.isWaiting() && attachment.afterWrite <= window.stored() && attachment.hasMinimum()) {
                long takes = Math.min(attachment.wanted, fairShare - window.heldBy(attachment.member));
                if (takes > 0) {
                    attachment.giveTurn(loop);
                    left -= takes;
                }
            }
        }
    }

    void wakeAll() {
        for (Attachment attachment : attachments) {
            if (attachment.isWaiting()) {
                attachment.giveTurn(loop);
            }
        }
    }
}
