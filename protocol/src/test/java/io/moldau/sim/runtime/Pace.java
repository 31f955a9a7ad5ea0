package io.moldau.sim.runtime;

import java.util.random.RandomGenerator;

/** The durations of tasks and of background work: mostly short, sometimes much longer, as on a busy machine. */
final class Pace {

    private static final int TURN_NS = 40_000;
    private static final int STALL_NS = 4_000_000;
    private static final int ONE_STALL_IN = 400;
    private static final int WORK_NS = 2_000_000;
    private static final int LONG_WORK_NS = 300_000_000;
    private static final int ONE_LONG_WORK_IN = 50;

    private final Timeline timeline;
    private final RandomGenerator chance;

    Pace(Timeline timeline) {
        this.timeline = timeline;
        this.chance = timeline.chance();
    }

    /** The delay from the moment a loop could run a task to its end. */
    long turnNs() {
        if (timeline.isSteady()) {
            return 0;
        }
        return chance.nextInt(ONE_STALL_IN) == 0 ? chance.nextInt(STALL_NS) : 1 + chance.nextInt(TURN_NS);
    }

    /** The duration of blocking work: disk reads, writes and forces. */
    long workNs() {
        long randomNs = timeline.isSteady()
                ? 0
                : 1L + chance.nextInt(chance.nextInt(ONE_LONG_WORK_IN) == 0 ? LONG_WORK_NS : WORK_NS);
        return timeline.backgroundDelayNs() + randomNs;
    }
}
