package io.moldau.sim.network;

import io.moldau.sim.runtime.Timeline;
import java.util.random.RandomGenerator;

/** The network link from one host to another; the opposite direction is another link. */
final class Link {

    private static final int MIN_NS = 30_000;
    private static final int JITTER_NS = 300_000;
    private static final int ONE_HICCUP_IN = 200;
    private static final int HICCUP_NS = 30_000_000;

    private final RandomGenerator chance;
    private final boolean steady;
    private long latencyNs;
    private boolean cut;
    private int slowness = 1;

    Link(Timeline timeline) {
        this.chance = timeline.chance();
        this.steady = timeline.isSteady();
    }

    boolean isCut() {
        return cut;
    }

    void cut(boolean off) {
        cut = off;
    }

    /** Multiplies the delay of the link; 1 is normal. */
    void slow(int times) {
        slowness = times;
    }

    /** Sets the delay of every packet on a steady timeline. */
    void setLatencyNs(long ns) {
        latencyNs = ns;
    }

    /** The delay of the next packet; rarely that of a retransmitted one. */
    long delayNs() {
        if (steady) {
            return latencyNs;
        }
        int hiccup = chance.nextInt(ONE_HICCUP_IN) == 0 ? chance.nextInt(HICCUP_NS) : 0;
        return (long) (MIN_NS + chance.nextInt(JITTER_NS)) * slowness + hiccup;
    }

    /** How long after a link has healed TCP retransmits. */
    long repetitionNs() {
        return delayNs() + chance.nextInt(20 * HICCUP_NS);
    }
}
