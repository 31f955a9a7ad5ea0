package io.moldau.cli.kafka;

import static io.moldau.cli.kafka.Columns.joined;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.placement.LogDirMoves;
import io.moldau.cli.placement.ReassignmentFile;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import io.moldau.report.RefusalException;
import io.moldau.report.placement.Plan.Move;
import io.moldau.report.placement.Throttle;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-reassign-partitions}. */
@Command(
        description = {
            "Moves partitions to the brokers and log directories that a file names, as Kafka's tool does.",
            "moldau partition reassign also waits for the end."
        })
public final class KafkaReassignPartitions extends KafkaCommand {

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--generate", description = "Propose brokers for the partitions of topics, and move none")
        private boolean generate;

        @Option(names = "--execute", description = "Begin to move")
        private boolean execute;

        @Option(names = "--verify", description = "Print the progress, and remove the throttle at the end")
        private boolean verify;

        @Option(names = "--cancel", description = "Return to the former replicas")
        private boolean cancel;

        @Option(names = "--list", description = "Print every partition that is moving")
        private boolean list;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Option(names = "--reassignment-json-file", paramLabel = "<file>", description = "The brokers of each partition")
    private @Nullable Path file;

    @Option(names = "--throttle", paramLabel = "<bytes/s>", description = "With --execute: the limit of each broker")
    private @Nullable Long throttle;

    @Option(names = "--additional", description = "With --execute: even though partitions are moving already")
    private boolean additional;

    @Option(names = "--preserve-throttles", description = "Do not remove the throttle")
    private boolean preserveThrottles;

    @Option(
            names = "--timeout",
            paramLabel = "<ms>",
            description = "How long to wait for a new replica whose log directory the file names")
    private long timeoutMs = 10_000;

    @Option(
            names = "--replica-alter-log-dirs-throttle",
            paramLabel = "<bytes/s>",
            description = "With --execute: the limit of each broker for moves between its log directories")
    private @Nullable Long logDirsThrottle;

    @Mixin
    private GenerateOptions proposal = new GenerateOptions();

    /** A command that writes to {@code console}. */
    public KafkaReassignPartitions(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        Map<TopicPartition, Reassignment> moving =
                Futures.await(admin.partitions().reassignments());
        PrintStream out = console.out();
        if (action.list) {
            out.println(moving.isEmpty() ? "No partition reassignments found." : "Current partition reassignments:");
            moving.forEach((partition, each) -> out.println(partition + ": replicas: " + joined(each.replicas()) + "."
                    + (each.adding().isEmpty() ? "" : " adding: " + joined(each.adding()) + ".")
                    + (each.removing().isEmpty() ? "" : " removing: " + joined(each.removing()) + ".")));
            return 0;
        }
        if (action.generate) {
            generate(Futures.await(admin.cluster()), out);
            return 0;
        }
        ReassignmentFile wanted = wanted();
        Map<TopicPartition, List<Integer>> targets = wanted.targets();
        var logDirs = new KafkaLogDirMoves(
                new LogDirMoves(admin, console.err()), wanted.logDirs(), timeoutMs, Pause::real, out);
        ClusterDescription cluster = Futures.await(admin.cluster());
        if (action.execute) {
            execute(admin, cluster, targets, moving, logDirs, console);
            return 0;
        }
        boolean isOver = true;
        if (action.cancel) {
            cancel(admin, targets, moving, out);
            logDirs.cancel();
        } else if (action.verify) {
            verify(cluster, targets, moving, out);
            isOver = !logDirs.verify() && targets.keySet().stream().noneMatch(moving::containsKey);
        }
        if (!preserveThrottles && isOver) {
            Set<Integer> brokers = live(cluster);
            targets.values().forEach(brokers::addAll);
            Set<String> topics =
                    targets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toCollection(TreeSet::new));
            Throttle throttles = new Throttle(admin, console.err());
            Set<String> kept = throttles.topicsWithWildcard();
            topics.removeAll(kept);
            out.println(
                    kept.isEmpty()
                            ? "Clearing broker-level throttles on broker" + plural(brokers) + " " + joined(brokers)
                            : "Keeping the broker-level throttles, and those of all replicas of "
                                    + String.join(",", kept) + ", which no reassignment has set");
            if (!topics.isEmpty()) {
                out.println(
                        "Clearing topic-level throttles on topic" + plural(topics) + " " + String.join(",", topics));
            }
            throttles.removeLeftovers();
            logDirs.moves().removeThrottles(live(cluster));
        }
        return 0;
    }

    private void generate(ClusterDescription cluster, PrintStream out) {
        Map<TopicPartition, List<Integer>> proposed = new TreeMap<>();
        for (String name : proposal.topics(console)) {
            TopicDescription topic = cluster.topics().stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> refused("there is no topic " + name, out));
            try {
                proposed.putAll(proposal.of(cluster, topic, new SplittableRandom()));
            } catch (RefusalException e) {
                throw refused(String.valueOf(e.getMessage()), out);
            }
        }
        out.println("Current partition replica assignment");
        Json.print(document(proposed.keySet(), currentReplicas(cluster)), out);
        out.println("\nProposed partition reassignment configuration");
        Json.print(document(proposed.keySet(), proposed), out);
    }

    private ReassignmentFile wanted() {
        if (file == null) {
            throw new Failure("Missing required argument \"--reassignment-json-file\"");
        }
        return ReassignmentFile.read(file, console);
    }

    private void execute(
            Admin admin,
            ClusterDescription cluster,
            Map<TopicPartition, List<Integer>> targets,
            Map<TopicPartition, Reassignment> moving,
            KafkaLogDirMoves logDirs,
            Console console) {
        if (!moving.isEmpty() && !additional) {
            console.out().println("Cannot execute because there is an existing partition assignment.");
            throw new Failure("other partitions are moving: use --additional, also to change the throttle");
        }
        Map<TopicPartition, List<Integer>> currentReplicas = currentReplicas(cluster);
        Set<Integer> live = live(cluster);
        refuse("Unknown broker id ", targets, id -> !live.contains(id), console.out());
        Map<TopicPartition, List<Integer>> unknown = new TreeMap<>(targets);
        unknown.keySet().removeAll(currentReplicas.keySet());
        if (!unknown.isEmpty()) {
            throw refused("there is no partition " + joined(unknown.keySet()), console.out());
        }
        targets.forEach((partition, brokers) -> {
            Set<Integer> seen = new HashSet<>();
            refuse(
                    "Partition replica lists may not contain duplicate entries: " + partition
                            + " contains multiple entries for ",
                    Map.of(partition, brokers),
                    id -> !seen.add(id),
                    console.out());
        });
        PrintStream out = console.out();
        out.println("Current partition replica assignment\n");
        Json.print(document(targets.keySet(), currentReplicas), out);
        out.println("\nSave this to use as the --reassignment-json-file option during rollback");
        boolean limitsBrokers = throttle != null && throttle >= 0;
        boolean limitsLogDirs = logDirsThrottle != null && logDirsThrottle >= 0;
        if (limitsBrokers || limitsLogDirs) {
            out.println("Warning: You must run --verify periodically, until the reassignment completes, to ensure the"
                    + " throttle is removed.");
        }
        if (throttle != null && limitsBrokers) {
            List<Move> moves = new ArrayList<>();
            targets.forEach((partition, brokers) -> {
                List<Integer> from = new ArrayList<>(currentReplicas.getOrDefault(partition, List.of()));
                Reassignment reassignment = moving.get(partition);
                from.removeAll(reassignment == null ? List.of() : reassignment.adding());
                moves.add(new Move(partition, from, brokers, 0));
            });
            new Throttle(admin, console.err()).apply(moves, throttle);
            out.println("The inter-broker throttle limit was set to " + throttle + " B/s");
        }
        if (logDirsThrottle != null && limitsLogDirs) {
            logDirs.moves().throttle(LogDirMoves.brokersOf(logDirs.targets().keySet()), logDirsThrottle);
            out.println("The replica-alter-dir throttle limit was set to " + logDirsThrottle + " B/s");
        }
        Map<TopicPartition, ApiException> refused =
                Futures.await(admin.partitions().reassign(targets));
        if (!refused.isEmpty()) {
            out.println("Error reassigning partition(s):");
            refused.forEach((partition, reason) -> out.println(partition + ": " + reason.getMessage()));
            throw new Failure("the controller refused " + refused.size() + " of " + targets.size() + " partitions");
        }
        out.println("Successfully started partition reassignment" + plural(targets.keySet()) + " for "
                + joined(targets.keySet()));
        logDirs.execute();
    }

    private static void refuse(
            String problem, Map<TopicPartition, List<Integer>> targets, IntPredicate isWrong, PrintStream out) {
        targets.values()
                .forEach(brokers -> brokers.forEach(id -> {
                    if (isWrong.test(id)) {
                        throw refused(problem + id, out);
                    }
                }));
    }

    private static Failure refused(String problem, PrintStream out) {
        out.println("Error: " + problem);
        return new Failure(problem);
    }

    private static void verify(
            ClusterDescription cluster,
            Map<TopicPartition, List<Integer>> targets,
            Map<TopicPartition, Reassignment> moving,
            PrintStream out) {
        Map<TopicPartition, List<Integer>> currentReplicas = currentReplicas(cluster);
        out.println("Status of partition reassignment:");
        targets.forEach((partition, brokers) -> {
            List<Integer> replicas = currentReplicas.getOrDefault(partition, List.of());
            if (moving.containsKey(partition)) {
                out.println("Reassignment of partition " + partition + " is still in progress.");
            } else if (replicas.equals(brokers)) {
                out.println("Reassignment of partition " + partition + " is completed.");
            } else {
                out.println("There is no active reassignment of partition " + partition + ", but replica set is "
                        + joined(replicas) + " rather than " + joined(brokers) + ".");
            }
        });
    }

    private static void cancel(
            Admin admin,
            Map<TopicPartition, List<Integer>> targets,
            Map<TopicPartition, Reassignment> moving,
            PrintStream out) {
        Set<TopicPartition> active = new TreeSet<>(targets.keySet());
        active.retainAll(moving.keySet());
        if (active.isEmpty()) {
            out.println("None of the specified partition reassignments are active.");
            return;
        }
        Map<TopicPartition, ApiException> refused =
                Futures.await(admin.partitions().cancel(active));
        if (!refused.isEmpty()) {
            refused.forEach((partition, reason) -> out.println(partition + ": " + reason.getMessage()));
            throw new Failure("the controller did not cancel " + joined(refused.keySet()));
        }
        out.println("Successfully cancelled partition reassignment" + plural(active) + " for: " + joined(active));
    }

    private static Map<TopicPartition, List<Integer>> currentReplicas(ClusterDescription cluster) {
        Map<TopicPartition, List<Integer>> currentReplicas = new TreeMap<>();
        cluster.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> currentReplicas.put(
                                new TopicPartition(topic.name(), each.partition()), each.replicas())));
        return currentReplicas;
    }

    /** The form of the file, so that the output can be the next input. */
    private static Map<String, Object> document(
            Set<TopicPartition> partitions, Map<TopicPartition, List<Integer>> currentReplicas) {
        List<Map<String, Object>> entries = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            List<Integer> replicas = currentReplicas.getOrDefault(partition, List.of());
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("topic", partition.topic());
            entry.put("partition", partition.partition());
            entry.put("replicas", replicas);
            entry.put("log_dirs", replicas.stream().map(id -> "any").toList());
            entries.add(entry);
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("version", 1);
        document.put("partitions", entries);
        return document;
    }

    private static Set<Integer> live(ClusterDescription cluster) {
        return cluster.brokers().stream().map(BrokerDescription::id).collect(Collectors.toCollection(TreeSet::new));
    }

    private static String plural(Collection<?> things) {
        return things.size() == 1 ? "" : "s";
    }
}
