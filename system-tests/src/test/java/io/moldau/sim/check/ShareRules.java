package io.moldau.sim.check;

import static io.moldau.sim.check.ShareTraffic.ACCEPT;
import static io.moldau.sim.check.ShareTraffic.REJECT;
import static io.moldau.sim.check.ShareTraffic.RENEW;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.sim.check.ShareTraffic.Acknowledgement;
import io.moldau.sim.check.ShareTraffic.Delivery;
import io.moldau.sim.check.ShareTraffic.Exchange;
import io.moldau.sim.check.ShareTraffic.Story;
import java.util.Set;

/**
 * Judges the history of a share group.
 *
 * <p>Locks are not stored, so they bind one leader only: a new leader may deliver a record that a member still works on.
 * A deposed leader that has not learnt of its successor may deliver a record that the successor has finished; it cannot
 * confirm an acknowledgement.
 *
 * @param lockMs how long a lock lasts
 * @param limit the deliveries of a record
 */
public record ShareRules(ShareTraffic traffic, int lockMs, int limit) {
    /** After these the acknowledgement has surely had no effect. */
    private static final Set<ErrorCode> REFUSALS = Set.of(
            ErrorCode.INVALID_RECORD_STATE, ErrorCode.SHARE_SESSION_NOT_FOUND, ErrorCode.INVALID_SHARE_SESSION_EPOCH);

    /** Checks what must hold at any time. */
    public void requireSafety() {
        for (int number = 0; number < traffic.stories().size(); number++) {
            int partition = number;
            traffic.stories().get(partition).forEach((offset, story) -> {
                for (Delivery delivery : story.deliveries()) {
                    if (delivery.count() < 1 || delivery.count() > limit) {
                        throw broken(Rule.DELIVERY_LIMIT, partition, offset);
                    }
                    if (story.acknowledgements().stream().anyMatch(ended -> undoes(partition, delivery, ended))) {
                        throw broken(Rule.FINISHED_STAYS, partition, offset);
                    }
                    if (story.deliveries().stream().anyMatch(other -> overlaps(partition, story, delivery, other))) {
                        throw broken(Rule.ONE_HOLDER, partition, offset);
                    }
                }
            });
        }
    }

    private static boolean undoes(int partition, Delivery delivery, Acknowledgement acknowledgement) {
        Exchange ended = acknowledgement.exchange();
        if ((acknowledgement.type() != ACCEPT && acknowledgement.type() != REJECT)
                || ended.result(partition) != ErrorCode.NONE) {
            return false;
        }
        int epoch = delivery.exchange().ledAtArrival[partition];
        return epoch > ended.highestEpoch(partition)
                || (epoch == ended.highestEpoch(partition) && delivery.exchange().arrivedMs > ended.answeredMs);
    }

    private boolean overlaps(int partition, Story story, Delivery holder, Delivery other) {
        Exchange first = holder.exchange();
        Exchange second = other.exchange();
        if (first.number == second.number
                || first.epoch(partition) < 0
                || first.epoch(partition) != second.epoch(partition)) {
            return false;
        }
        return second.answeredMs < heldUntilMs(partition, story, first)
                && (first.answeredMs < second.arrivedMs
                        || Math.max(first.answeredMs, second.answeredMs) < heldUntilMs(partition, story, second))
                && first.answeredMs <= second.answeredMs;
    }

    /** The earliest end of the lock that a fetch has taken. */
    private long heldUntilMs(int partition, Story story, Exchange fetch) {
        long untilMs = fetch.arrivedMs + shortestLockMs();
        for (Acknowledgement acknowledgement : story.acknowledgements()) {
            Exchange later = acknowledgement.exchange();
            if (later.member.equals(fetch.member) && later.number > fetch.number && later.arrivedMs < untilMs) {
                if (acknowledgement.type() != RENEW) {
                    untilMs = later.arrivedMs;
                } else if (later.result(partition) == ErrorCode.NONE) {
                    untilMs = later.arrivedMs + shortestLockMs();
                }
            }
        }
        // Clocks count whole milliseconds.
        return Math.min(untilMs, fetch.session.aliveMs) - 1;
    }

    /** A machine's clock may run 2 % fast. */
    private long shortestLockMs() {
        return lockMs * 97L / 100;
    }

    /** A record is finished in a group without dead letters. */
    public void requireFinished(int partition, long offset) {
        Story story = traffic.story(partition, offset);
        int seen = story.deliveries().stream().mapToInt(Delivery::count).max().orElse(0);
        if (!mayHave(partition, story, ACCEPT)
                && !mayHave(partition, story, REJECT)
                && seen + traffic.unansweredFetches() < limit) {
            throw broken(Rule.EACH_IS_DELIVERED, partition, offset);
        }
    }

    /** A record is finished in a group with dead letters, and has none. */
    public void requireAccepted(int partition, long offset) {
        if (!mayHave(partition, traffic.story(partition, offset), ACCEPT)) {
            throw broken(Rule.DEAD_LETTER_ARRIVES, partition, offset);
        }
    }

    /** A record has a dead letter with this delivery count. */
    public void requireGivenUp(int partition, long offset, int deliveryCount) {
        if (deliveryCount < limit && !mayHave(partition, traffic.story(partition, offset), REJECT)) {
            throw broken(Rule.EACH_IS_DELIVERED, partition, offset);
        }
    }

    private static boolean mayHave(int partition, Story story, byte type) {
        return story.acknowledgements().stream()
                .anyMatch(one ->
                        one.type() == type && !REFUSALS.contains(one.exchange().result(partition)));
    }

    private BrokenRuleError broken(Rule rule, int partition, long offset) {
        return rule.broken(
                "offset " + offset + " of partition " + partition,
                traffic.story(partition, offset).toString());
    }
}
