package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.log.Assert;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;

/** Ends and renews the locks in a {@link Window}: by acknowledgements, with sessions, and in time. */
final class Locks {
    private final Window window;
    private final String group;
    private final SharePorts ports;

    Locks(Window window, String group, SharePorts ports) {
        this.window = window;
        this.group = group;
        this.ports = ports;
    }

    /**
     * Checks that a member may acknowledge all these offsets. Those below the start offset are ignored, as in Kafka.
     *
     * @param floor offsets below it are no longer in the log
     * @param sentEnd exclusive: no member has seen an offset from there on
     * @param mayRepeat whether the member may repeat an acknowledgement, because its response said that the write had failed
     * @throws ApiException with the error for the member
     */
    void check(
            String member, Acknowledgement batch, long floor, long sentEnd, boolean mayRepeat, ShareSettings settings) {
        if (batch.lastOffset() < window.start()) {
            return;
        } else if (batch.lastOffset() >= window.end()) {
            boolean unseen = window.start() < window.end() && batch.lastOffset() >= sentEnd;
            throw new ApiException(
                    unseen ? ErrorCode.INVALID_REQUEST : ErrorCode.INVALID_RECORD_STATE,
                    "offset " + batch.lastOffset() + " was not delivered");
        }
        for (long at = Math.max(batch.firstOffset(), window.start()); at <= batch.lastOffset(); ) {
            byte type = batch.typeAt(at);
            for (long last = batch.lastLike(at); at <= last; ) {
                Run run = window.runs().get(window.indexOf(at));
                long end = Math.min(last, run.last) + 1;
                if (run.isHeldBy(member)) {
                    if (type == Acknowledgement.RENEW && !settings.renewEnabled()) {
                        throw new ApiException(
                                ErrorCode.INVALID_RECORD_STATE, "the group has share.renew.acknowledge.enable=false");
                    }
                } else if (!run.isVoid()
                        && !(end <= floor && !run.isOpen())
                        && !(mayRepeat && repeats(run, member, type))) {
                    throw new ApiException(
                            ErrorCode.INVALID_RECORD_STATE,
                            run.state == RecordState.ACQUIRED
                                    ? "another member holds offset " + at
                                    : "offset " + at + " is not locked: it was acknowledged, or its lock has expired");
                }
                at = end;
            }
        }
    }

    private boolean repeats(Run run, String member, byte type) {
        return !window.isStored(run)
                && member.equals(run.member)
                && switch (type) {
                    case Acknowledgement.ACCEPT -> run.state == RecordState.ACKNOWLEDGED;
                    case Acknowledgement.RELEASE -> run.state == RecordState.AVAILABLE;
                    case Acknowledgement.REJECT -> run.rejected;
                    case Acknowledgement.GAP -> run.state == RecordState.ARCHIVED;
                    default -> false;
                };
    }

    /**
     * Applies what {@link #check} has passed.
     *
     * @return the sequence of the write that confirms it
     */
    long apply(String member, Acknowledgement batch, ShareSettings settings, long nowMs) {
        long write = Long.MIN_VALUE;
        for (long at = Math.max(batch.firstOffset(), window.start()); at <= batch.lastOffset(); ) {
            byte type = batch.typeAt(at);
            for (long last = batch.lastLike(at); at <= last; ) {
                Run run = window.runs().get(window.indexOf(at));
                if (run.isHeldBy(member)) {
                    run = window.isolate(at, last);
                    apply(run, type, settings, nowMs);
                    write = Math.max(write, run.write);
                } else if (!window.isStored(run)) {
                    write = window.demandWrite();
                }
                at = Math.min(last, run.last) + 1;
            }
        }
        return write;
    }

    private void apply(Run run, byte type, ShareSettings settings, long nowMs) {
        Assert.that(run.state == RecordState.ACQUIRED, group, "only a locked record is acknowledged");
        switch (type) {
            case Acknowledgement.ACCEPT -> {
                ports.count(ShareCount.ACCEPTED, run.size());
                window.change(run, RecordState.ACKNOWLEDGED, nowMs);
            }
            case Acknowledgement.RELEASE -> {
                ports.count(ShareCount.RELEASED, run.size());
                release(run, settings.backoffMs(run.deliveries), settings, nowMs);
            }
            case Acknowledgement.REJECT -> {
                ports.count(ShareCount.REJECTED, run.size());
                run.rejected = true;
                giveUp(run, nowMs);
            }
            case Acknowledgement.RENEW -> {
                ports.count(ShareCount.RENEWED, run.size());
                run.untilMs = nowMs + settings.lockDurationMs();
            }
            default -> window.change(run, RecordState.ARCHIVED, nowMs);
        }
    }

    /**
     * Releases all that a member holds. It has not failed at these records, so they need no back-off.
     *
     * @return the sequence of the write that confirms it
     */
    long releaseAll(String member, ShareSettings settings, long nowMs) {
        long write = Long.MIN_VALUE;
        for (Run run : window.runs()) {
            if (run.isHeldBy(member)) {
                release(run, 0, settings, nowMs);
                write = run.write;
            }
        }
        return write;
    }

    void expire(ShareSettings settings, long nowMs) {
        for (Run run : window.runs()) {
            if (run.state == RecordState.ACQUIRED && run.untilMs <= nowMs) {
                ports.count(ShareCount.EXPIRED, run.size());
                release(run, settings.backoffMs(run.deliveries), settings, nowMs);
                run.member = null;
            }
        }
    }

    /** When the next lock or back-off ends; {@link Long#MAX_VALUE} if there is none. */
    long nextDeadline(long nowMs) {
        long next = Long.MAX_VALUE;
        for (Run run : window.runs()) {
            if (run.state == RecordState.ACQUIRED || run.untilMs > nowMs) {
                next = Math.min(next, run.untilMs);
            }
        }
        return next;
    }

    private void release(Run run, long backoffMs, ShareSettings settings, long nowMs) {
        Assert.that(run.state == RecordState.ACQUIRED, group, "only a locked record is released");
        if (run.deliveries >= settings.deliveryLimit()) {
            ports.count(ShareCount.OVER_LIMIT, run.size());
            giveUp(run, nowMs);
        } else {
            window.change(run, RecordState.AVAILABLE, nowMs);
            run.untilMs = nowMs + backoffMs;
        }
    }

    private void giveUp(Run run, long nowMs) {
        window.change(run, ports.letters().areWantedBy(group) ? RecordState.ARCHIVING : RecordState.ARCHIVED, nowMs);
    }
}
