package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.placement.LogDirMoves.Replica;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.Pause;
import io.moldau.report.placement.Layout;
import io.moldau.report.placement.Plan;
import io.moldau.report.placement.Plan.Move;
import io.moldau.report.placement.PlanExecutor;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau partition reassign}. */
@Command(
        description = {
            "Moves partitions to other brokers, and waits until the new replicas are copied.",
            "The first broker becomes the leader. Of several partitions that move to the same",
            "brokers, each begins with another one, so that all of them lead.",
            "When the command is interrupted, the cluster goes on; --list shows what is left."
        })
public final class PartitionReassign extends AdminCommand {

    @Parameters(
            paramLabel = "<topic[:n,n]>",
            arity = "0..*",
            description = "Partitions to move: all of a topic, or some")
    private List<String> names = List.of();

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    private static final class Action {
        @Option(
                names = "--to",
                paramLabel = "<id,id>",
                split = ",",
                description = "The brokers that are to have the replicas")
        private List<Integer> brokers = List.of();

        @Option(
                names = "--from-file",
                paramLabel = "<file>",
                description =
                        "Read partitions, brokers and log directories from the JSON file of kafka-reassign-partitions.sh")
        private @Nullable Path file;

        @Option(names = "--list", description = "List what is moving, and remove the throttle of a move that has ended")
        private boolean list;

        @Option(
                names = "--cancel",
                description = "Stop moving these partitions, or all: they keep the replicas that they had")
        private boolean cancel;
    }

    @Option(
            names = "--allow-fewer-replicas",
            description = "Accept fewer brokers than a partition has replicas now: the others delete theirs")
    private boolean fewerReplicas;

    @Option(names = "--dry-run", description = "Only show what would move")
    private boolean dryRun;

    @Mixin
    private MoveOptions options = new MoveOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;

    /** A command that writes to {@code console}. */
    public PartitionReassign(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    @Override
    protected void run(Admin admin, Console console) {
        PlanExecutor mover = new PlanExecutor(admin, console.err(), clock, pause);
        if (action.list) {
            list(admin, console);
            mover.removeLeftovers();
        } else if (action.cancel) {
            cancel(admin, console);
            mover.removeLeftovers();
        } else {
            Layout layout = Layout.of(admin);
            ReassignmentFile wanted = wanted(admin);
            Map<TopicPartition, List<Integer>> targets = wanted.targets();
            Map<Replica, String> logDirs = wanted.logDirs();
            LogDirMoves withinBrokers = new LogDirMoves(admin, console.err());
            targets.forEach((partition, brokers) -> place(layout, partition, brokers));
            withinBrokers.requireDirectories(logDirs);
            Plan plan = layout.plan();
            List<Move> moving = layout.ongoingMoves((partition, each) -> targets.containsKey(partition));
            plan.print(format.format(), !dryRun, console.out());
            if (!moving.isEmpty()) {
                console.err()
                        .println((moving.size() == 1 ? "1 partition is" : moving.size() + " partitions are")
                                + " moving already.");
            }
            if (!logDirs.isEmpty()) {
                console.err()
                        .println("The file names the log directories of " + LogDirMoves.count(logDirs.size()) + ".");
            }
            if (plan.isEmpty() && moving.isEmpty() && logDirs.isEmpty()) {
                console.err().println("Nothing to move: these brokers have the replicas already.");
            } else if (dryRun) {
                console.err().println("This is a dry run: " + plan.summary() + ".");
            } else {
                mover.removeLeftovers();
                // First, so that a new replica is created in its directory and not copied twice.
                withinBrokers.begin(logDirs, options);
                options.run(mover, plan, moving, console.err());
                if (!logDirs.isEmpty()) {
                    withinBrokers.run(logDirs, options, clock, pause);
                }
            }
        }
    }

    private void place(Layout layout, TopicPartition partition, List<Integer> brokers) {
        for (int broker : brokers) {
            if (!layout.isAlive(broker)) {
                throw new Failure("there is no live broker " + broker + "; " + layout.describeLiveBrokers());
            }
        }
        if (brokers.size() != new TreeSet<>(brokers).size() || brokers.isEmpty()) {
            throw new Failure(partition + " needs different brokers, not " + brokers);
        }
        if (!layout.has(partition)) {
            throw new Failure("there is no partition " + partition);
        }
        int present = layout.partition(partition).from().size();
        if (brokers.size() < present && !fewerReplicas) {
            throw new Failure(partition + " has " + present + " replicas and would keep " + brokers.size() + ": name "
                    + present + " brokers, or add --allow-fewer-replicas");
        }
        if (!layout.isMoving(partition) || !layout.target(partition).equals(brokers)) {
            layout.place(partition, brokers);
        }
    }

    private ReassignmentFile wanted(Admin admin) {
        if (action.file != null) {
            if (!names.isEmpty()) {
                throw new Failure("with --from-file the partitions come from the file; name none");
            }
            return ReassignmentFile.read(action.file, console);
        }
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        for (TopicPartition partition : named(admin)) {
            List<Integer> brokers = new ArrayList<>(action.brokers);
            Collections.rotate(brokers, -targets.size());
            targets.put(partition, brokers);
        }
        if (targets.isEmpty()) {
            throw new Failure("name the partitions to move: <topic> or <topic:0,1>");
        }
        return new ReassignmentFile(targets, new TreeMap<>());
    }

    private Collection<TopicPartition> named(Admin admin) {
        Collection<TopicPartition> named = new TreeSet<>();
        names.forEach(name -> named.addAll(PartitionChoice.parse(name).find(admin)));
        return named;
    }

    private void list(Admin admin, Console console) {
        Collection<TopicPartition> wanted = named(admin);
        Listing listing = new Listing("topic", "partition", "replicas", "adding", "removing");
        Map<TopicPartition, Reassignment> moving =
                Futures.await(admin.partitions().reassignments());
        moving.forEach((partition, each) -> {
            if (wanted.isEmpty() || wanted.contains(partition)) {
                listing.row(partition.topic(), partition.partition(), each.replicas(), each.adding(), each.removing());
            }
        });
        listing.print(format.format(), console.out());
        if (moving.isEmpty() && format.format() == Format.TEXT) {
            console.err().println("No partition is moving.");
        }
    }

    private void cancel(Admin admin, Console console) {
        Collection<TopicPartition> moving =
                new TreeSet<>(Futures.await(admin.partitions().reassignments()).keySet());
        if (!names.isEmpty()) {
            moving.retainAll(named(admin));
        }
        Map<TopicPartition, ApiException> refused =
                moving.isEmpty() ? Map.of() : Futures.await(admin.partitions().cancel(moving));
        Listing listing = new Listing("topic", "partition", "cancelled");
        moving.forEach(
                partition -> listing.row(partition.topic(), partition.partition(), !refused.containsKey(partition)));
        listing.print(format.format(), console.out());
        if (moving.isEmpty()) {
            console.err().println("None of these partitions is moving.");
        }
        refused.forEach(
                (partition, reason) -> console.err().println("moldau: " + partition + ": " + reason.getMessage()));
    }
}
