package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.report.placement.BrokerPlanner.Work;
import io.moldau.report.placement.Drain;
import io.moldau.report.placement.Plan;
import io.moldau.report.placement.PlanExecutor;
import io.moldau.report.placement.Throttle;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves all replicas off a broker. The cluster copies them by itself; the rest of the outcome waits for that, elects
 * the new preferred leaders and removes the throttle. Running it again takes up a drain that nobody waits for.
 *
 * @param throttle bytes per second, or null for no limit
 */
record DrainAction(int broker, @Nullable Long throttle, Actions.Means means) implements Action {

    @Override
    public Outcome preview(Admin admin) {
        ClusterRights.requireAlter(admin);
        Work work = drain().plan(admin);
        List<String> notes = notes(work);
        if (new Throttle(admin, means.progress()).hasLeftovers()) {
            notes.add("An earlier move has left its throttle, which this removes.");
        }
        return new Outcome(
                summary(work, "This drains broker " + broker), all(work).listing(), notes);
    }

    @Override
    public Outcome run(Admin admin) {
        Work work = drain().plan(admin);
        PlanExecutor mover = new PlanExecutor(admin, means.progress(), means.clock(), means.pause());
        mover.removeLeftovers();
        PlanExecutor.Begun begun = mover.begin(work.plan(), work.moving(), throttle);
        List<String> notes = notes(work);
        if (begun.refused() > 0) {
            notes.add("The controller refused " + Outcome.partitions(begun.refused())
                    + "; the broker's log has the reasons.");
        }
        Runnable rest = () -> {
            mover.finish(begun);
            // Not that the broker is empty: a move may have been cancelled.
            means.progress().println("The moves off broker " + broker + " have ended.");
        };
        return new Outcome(
                summary(work, "The drain of broker " + broker + " has begun"),
                all(work).listing(),
                notes,
                work.isEmpty() ? null : rest);
    }

    private Drain drain() {
        return new Drain(broker, false);
    }

    private String summary(Work work, String beginning) {
        return work.isEmpty()
                ? drain().nothingToDo()
                : beginning + ": " + all(work).summary() + ".";
    }

    private static Plan all(Work work) {
        return new Plan(Stream.concat(work.moving().stream(), work.plan().moves().stream())
                .toList());
    }

    private static List<String> notes(Work work) {
        List<String> notes = new ArrayList<>();
        if (!work.moving().isEmpty()) {
            notes.add("Moving already: " + Outcome.partitions(work.moving().size()) + ".");
        }
        return notes;
    }

    @Override
    public String command() {
        return new ShellCommand("broker drain")
                .operand(broker)
                .option("--throttle", throttle)
                .flag("--execute")
                .toString();
    }

    @Override
    public boolean isLasting() {
        return true;
    }
}
