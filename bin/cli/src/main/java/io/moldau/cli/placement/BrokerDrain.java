package io.moldau.cli.placement;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.report.Pause;
import io.moldau.report.placement.BrokerPlanner;
import io.moldau.report.placement.Drain;
import java.time.InstantSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau broker drain}. */
@Command(
        description = {
            "Moves all replicas off a broker, before it is removed, or with --leaders-only just",
            "its leadership, before it restarts. Only shows the plan, unless --execute is given.",
            "The replicas go to the brokers that have least, in other racks if possible.",
            "After an interruption run it again: it goes on with what is left.",
            "Until the broker stops, new topics may get replicas there; undrain takes it back.",
            "With --log-dir it cordons one log directory and moves its replicas to the others."
        })
public final class BrokerDrain extends BrokerPlanCommand {

    @Option(names = "--leaders-only", description = "Keep the replicas, and let other brokers lead")
    private boolean leadersOnly;

    /** A command that writes to {@code console}. */
    public BrokerDrain(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins, clock, pause);
    }

    @Override
    BrokerPlanner planner(int broker) {
        return new Drain(broker, leadersOnly);
    }

    @Override
    boolean drainsLogDir() {
        if (leadersOnly) {
            throw new Failure(
                    "--leaders-only does not go with --log-dir: a move between log directories changes no leader");
        }
        return true;
    }
}
