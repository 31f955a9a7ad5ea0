package io.moldau.cli.placement;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Pause;
import io.moldau.report.placement.BrokerMoves;
import io.moldau.report.placement.Layout;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Collectors;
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

    private static final int MAX_NAMED = 5;

    @Option(names = "--leaders-only", description = "Keep the replicas, and let other brokers lead")
    private boolean leadersOnly;

    /** A command that writes to {@code console}. */
    public BrokerDrain(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins, clock, pause);
    }

    @Override
    boolean isAffected(int broker, List<Integer> adding, List<Integer> removing) {
        return removing.contains(broker);
    }

    @Override
    void plan(Layout layout, int broker) {
        if (!layout.isAlive(broker)
                && layout.partitions().stream()
                        .noneMatch(partition -> partition.from().contains(broker))) {
            throw new Failure("there is no broker " + broker + "; " + layout.describeLiveBrokers());
        }
        List<TopicPartition> stuck =
                leadersOnly ? BrokerMoves.takeLeadership(layout, broker) : BrokerMoves.takeReplicas(layout, broker);
        if (!stuck.isEmpty()) {
            String named = stuck.stream()
                    .sorted()
                    .limit(MAX_NAMED)
                    .map(TopicPartition::toString)
                    .collect(Collectors.joining(", ", "", stuck.size() > MAX_NAMED ? ", ..." : ""));
            String count = stuck.size() == 1 ? "1 partition" : stuck.size() + " partitions";
            throw new Failure(
                    leadersOnly
                            ? count + " (" + named + ") have no other replica in sync; wait until moldau cluster status"
                                    + " shows none under-replicated"
                            : count + " (" + named
                                    + ") have a replica on every other live broker already; add a broker,"
                                    + " or use --leaders-only if it is only to restart");
        }
    }

    @Override
    boolean drainsLogDir() {
        if (leadersOnly) {
            throw new Failure(
                    "--leaders-only does not go with --log-dir: a move between log directories changes no leader");
        }
        return true;
    }

    @Override
    String nothingToDo(int broker) {
        return leadersOnly ? "Broker " + broker + " leads no partition." : "Broker " + broker + " has no replicas.";
    }

    @Override
    String done(int broker) {
        return leadersOnly
                ? "Broker " + broker + " leads no partition and may restart; then: moldau broker undrain " + broker
                : "Broker " + broker + " has no replicas and may be removed.";
    }
}
