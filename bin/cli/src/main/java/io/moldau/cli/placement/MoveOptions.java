package io.moldau.cli.placement;

import io.moldau.cli.common.ExitHook;
import io.moldau.cli.common.UnitConverters;
import io.moldau.report.placement.Plan;
import io.moldau.report.placement.PlanExecutor;
import java.io.PrintStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of commands that copy replicas. */
final class MoveOptions {

    @Option(
            names = "--throttle",
            paramLabel = "<bytes>",
            converter = UnitConverters.BytesPerSecond.class,
            description = "Bytes per second that each broker may copy for the move: 50M, 1G. Removed"
                    + " at the end; after an interruption the next command removes it")
    private @Nullable Long throttle;

    @Option(names = "--no-wait", description = "Return as soon as the move has begun")
    private boolean noWait;

    /** Bytes per second, or null for no limit. */
    @Nullable
    Long throttle() {
        return throttle;
    }

    boolean isWaiting() {
        return !noWait;
    }

    /**
     * Carries out a plan as these options say.
     *
     * @param earlier moves that have begun already, to throttle and to wait for as well
     * @return whether there were moves and they have completed
     */
    @SuppressWarnings("try") // used only for its close
    boolean run(PlanExecutor mover, Plan plan, List<Plan.Move> earlier, PrintStream err) {
        PlanExecutor.Begun begun = mover.begin(plan, earlier, throttle);
        if (noWait && begun.isCopying()) {
            if (!begun.moves().isEmpty()) {
                err.println("The move has begun. " + mover.followUpHint(begun));
            }
            begun.requireAccepted();
            return false;
        }
        Runnable notice = () -> err.println("The move goes on without this command. " + mover.followUpHint(begun));
        try (ExitHook hook = new ExitHook("interrupted", notice)) {
            mover.finish(begun);
        }
        return !begun.moves().isEmpty();
    }
}
