package io.moldau.sim.quorum;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Carries single messages, in any order. It promises less than TCP does: it also loses, delays and doubles them. */
final class MessageNetwork {
    private static final int USUAL_DELAY_MS = 3;

    private record Way(QuorumNode from, QuorumNode to) {}

    private final RandomGenerator chance;
    private final Set<Way> cuts = new HashSet<>();
    private double faultRate;
    private int maxDelayMs = USUAL_DELAY_MS;

    MessageNetwork(RandomGenerator chance) {
        this.chance = chance;
    }

    /**
     * From now on this share of the messages is lost, as many are doubled, and as many are up to {@code delayMs} late.
     */
    void disturb(double rate, int delayMs) {
        faultRate = rate;
        maxDelayMs = delayMs;
    }

    /** Cuts or restores the way from one node to the other; the opposite way does not change. */
    void setCut(QuorumNode from, QuorumNode to, boolean isCut) {
        if (isCut) {
            cuts.add(new Way(from, to));
        } else {
            cuts.remove(new Way(from, to));
        }
    }

    void heal() {
        cuts.clear();
        faultRate = 0;
    }

    /** The delay in nanoseconds of each copy of a message that arrives. */
    long[] delays(QuorumNode from, QuorumNode to) {
        if (cuts.contains(new Way(from, to)) || isFaulty()) {
            return new long[0];
        }
        return isFaulty() ? new long[] {delayNs(false), delayNs(true)} : new long[] {delayNs(isFaulty())};
    }

    private long delayNs(boolean isLate) {
        return chance.nextLong(TimeUnit.MILLISECONDS.toNanos(isLate ? maxDelayMs : USUAL_DELAY_MS));
    }

    private boolean isFaulty() {
        return chance.nextDouble() < faultRate;
    }
}
