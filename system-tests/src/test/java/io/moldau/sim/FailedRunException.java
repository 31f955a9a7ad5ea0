package io.moldau.sim;

import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.runtime.DefectException;
import io.moldau.sim.runtime.Timeline;
import java.util.Optional;

/** A failed run: the broken rule, and how to repeat the run. */
public final class FailedRunException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String summary;

    public FailedRunException(Class<?> test, long seed, String schedule, Timeline timeline, Throwable cause) {
        this("-Dtest=" + test.getSimpleName(), "", seed, schedule, timeline, cause);
    }

    /**
     * @param options those of Maven that repeat the run, besides the seed
     * @param prefix of the {@link #summary}
     */
    FailedRunException(String options, String prefix, long seed, String schedule, Timeline timeline, Throwable cause) {
        super(
                """
                seed %d failed after %d events: %s
                repeat it: mvn -pl system-tests -am test -Dsurefire.failIfNoSpecifiedTests=false %s -Dsim.seed=%d
                settings and schedule:
                %s
                last events:
                %s""".formatted(
                        seed, timeline.steps(), cause, options, seed, schedule, String.join("\n", timeline.story())),
                cause);
        this.summary = prefix + "seed " + seed + ": " + cause.getMessage();
    }

    /** The rule that the run has broken; empty if it has failed in another way. */
    public Optional<BrokenRuleError> brokenRule() {
        // A rule that is broken on a loop ends the run as a defect of that loop.
        Throwable root = getCause() instanceof DefectException defect ? defect.getCause() : getCause();
        return root instanceof BrokenRuleError broken ? Optional.of(broken) : Optional.empty();
    }

    /** The seed and the failure in one line. */
    public String summary() {
        return summary;
    }
}
