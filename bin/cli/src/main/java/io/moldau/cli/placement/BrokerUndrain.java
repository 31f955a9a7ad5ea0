package io.moldau.cli.placement;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.report.Pause;
import io.moldau.report.placement.BrokerPlanner;
import io.moldau.report.placement.Undrain;
import java.time.InstantSource;
import picocli.CommandLine.Command;

/** {@code moldau broker undrain}. */
@Command(
        description = {
            "Gives a broker its fair share, after drain or when it is new: first replicas of the",
            "brokers that have more than the average, by bytes and by number, then leadership.",
            "After drain --leaders-only it has its replicas still, and only leads again.",
            "Only shows the plan, unless --execute is given. The plan depends on nothing but the",
            "cluster as it is: anyone may run it, and after an interruption run it again.",
            "With --log-dir it lifts the cordon of one log directory, and gives it its share."
        })
public final class BrokerUndrain extends BrokerPlanCommand {

    /** A command that writes to {@code console}. */
    public BrokerUndrain(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins, clock, pause);
    }

    @Override
    BrokerPlanner planner(int broker) {
        return new Undrain(broker);
    }

    @Override
    boolean drainsLogDir() {
        return false;
    }
}
