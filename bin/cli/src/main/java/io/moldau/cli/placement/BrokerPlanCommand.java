package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Pause;
import io.moldau.report.placement.BrokerPlanner;
import io.moldau.report.placement.Plan;
import io.moldau.report.placement.Plan.Move;
import io.moldau.report.placement.PlanExecutor;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of commands that plan moves for one broker, show the plan, and carry it out on request. */
abstract class BrokerPlanCommand extends AdminCommand {

    @Parameters(paramLabel = "<id>", description = "Id of the broker")
    private int broker;

    @Option(names = "--execute", description = "Carry out the plan")
    private boolean execute;

    @Option(
            names = "--log-dir",
            paramLabel = "<path>",
            description = "Only this log directory: replicas move between it and the broker's other directories")
    private @Nullable String logDir;

    @Mixin
    private MoveOptions options = new MoveOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;

    BrokerPlanCommand(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    abstract BrokerPlanner planner(int id);

    /** Whether the command empties a log directory, as opposed to filling it; fails if its options do not go with one. */
    abstract boolean drainsLogDir();

    @Override
    protected final void run(Admin admin, Console console) {
        if (logDir == null) {
            runOnBroker(admin, console);
        } else if (execute) {
            new LogDirDrain(admin, console, broker, logDir, drainsLogDir())
                    .execute(format.format(), options, clock, pause);
        } else {
            new LogDirDrain(admin, console, broker, logDir, drainsLogDir()).preview(format.format());
        }
    }

    private void runOnBroker(Admin admin, Console console) {
        BrokerPlanner planner = planner(broker);
        BrokerPlanner.Work work = planner.plan(admin);
        Plan plan = work.plan();
        List<Move> moving = work.moving();
        plan.print(format.format(), execute, console.out());
        if (!moving.isEmpty()) {
            console.err().println(moving.size() + " more partitions are moving already.");
        }
        if (work.isEmpty()) {
            console.err().println(planner.nothingToDo());
        } else if (!execute) {
            console.err().println("This is a dry run: " + plan.summary() + "; --execute begins.");
        }
        if (execute) {
            PlanExecutor mover = new PlanExecutor(admin, console.err(), clock, pause);
            mover.removeLeftovers();
            if (options.run(mover, plan, moving, console.err())) {
                planner.requireDone(admin);
                console.err().println(planner.done());
            }
        }
    }
}
