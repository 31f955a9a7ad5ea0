package io.moldau.cli.recover;

import io.moldau.broker.maintenance.recover.Plan;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.broker.maintenance.recover.TreeCorrection;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.MetadataBackup;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import io.moldau.report.Untrusted;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What {@code moldau recover} and {@code moldau metadata restore} share: their options, and all of their steps. */
final class Recovery {

    static final String BROKERS = "For each broker its server.properties, or its file from moldau recover inventory";

    @Option(names = "--execute", description = "Write the metadata")
    private boolean execute;

    @Option(
            names = "--allow-missing",
            description = "Go on although brokers or partitions are missing; their records do not come back")
    private boolean allowMissing;

    @Option(
            names = "--topic-id",
            paramLabel = "<topic=id>",
            description = "Where logs of one name have different ids, take this one; may be repeated")
    private Map<String, String> topicIds = new LinkedHashMap<>();

    @Mixin
    private BrokerOptions options = new BrokerOptions();

    /** @param backup null to start from what the store holds */
    void run(List<Path> files, @Nullable MetadataBackup backup, Console console, InstantSource clock)
            throws IOException {
        List<StoppedBroker> local = new ArrayList<>();
        List<BrokerInventory> inventories = new ArrayList<>();
        try {
            for (Path file : files) {
                byte[] content = LocalFiles.read(file);
                if (RecoveryFile.INVENTORY.matches(content)) {
                    inventories.add(RecoveryFile.INVENTORY.decode(file.toString(), content));
                } else {
                    StoppedBroker broker = StoppedBroker.lock(file, options.config(file, console));
                    local.add(broker);
                    inventories.add(broker.inventory(clock.millis(), console.err()::println));
                }
            }
            long nowMs = clock.millis();
            BrokerConfig config = sharedConfig(local);
            TreeCorrection reconciliation = new TreeCorrection(config, inventories, chosenIds(), nowMs);
            try (StoppedStore store = config.quorum().enabled()
                    ? new StoppedQuorum(local, inventories, nowMs)
                    : new ZooKeeperTree(config, options)) {
                run(reconciliation, backup, store, files, console);
            }
        } finally {
            for (StoppedBroker broker : local) {
                broker.close();
            }
        }
    }

    private static BrokerConfig sharedConfig(List<StoppedBroker> local) {
        if (local.isEmpty()) {
            throw new Failure("inventories do not say where the metadata store is: give the server.properties of a"
                    + " broker on this machine in place of its inventory");
        }
        BrokerConfig first = local.get(0).config();
        for (StoppedBroker broker : local) {
            BrokerConfig config = broker.config();
            if (config.quorum().enabled() && config.usesZooKeeper()) {
                throw new Failure(broker.file() + " has both zookeeper.connect and quorum.voters: keep only the store"
                        + " that the cluster is to use, on every broker");
            } else if (config.quorum().enabled() != first.quorum().enabled()
                    || config.zooKeeper().embedded() != first.zooKeeper().embedded()
                    || !config.zooKeeper().chroot().equals(first.zooKeeper().chroot())) {
                throw new Failure(local.get(0).file() + " and " + broker.file() + " name different metadata stores");
            }
        }
        return first;
    }

    private Map<String, Uuid> chosenIds() {
        Map<String, Uuid> ids = new LinkedHashMap<>();
        topicIds.forEach((topic, id) -> {
            try {
                ids.put(topic, Uuid.parse(id));
            } catch (IllegalArgumentException e) {
                throw new Failure("--topic-id " + topic + "=" + id + ": that is no id of a topic", e);
            }
        });
        return ids;
    }

    private void run(
            TreeCorrection reconciliation,
            @Nullable MetadataBackup backup,
            StoppedStore store,
            List<Path> files,
            Console console)
            throws IOException {
        PrintStream out = console.out();
        NavigableMap<String, StoredNode> present = store.read();
        Plan plan = backup == null
                ? reconciliation.recover(present)
                : reconciliation.restore(present, RecoveryFile.treeOf(backup));
        boolean holdsCluster = TreeCorrection.clusterIdOf(present).isPresent();
        String source = backup != null
                ? "the backup of " + time(backup.takenMs()) + " and the disks"
                : holdsCluster ? store.source() + " and the disks" : "the disks alone";
        out.println("Cluster " + plan.clusterId() + ", from " + source);
        print(plan, reconciliation.inventories(), files, out);

        Optional<String> action = store.describeWrite(present, plan.nodes());
        if (action.isEmpty()) {
            out.println("The store agrees with the disks: there is nothing to do.");
        } else if (!execute) {
            out.println("This is a dry run: --execute" + (plan.missing().isEmpty() ? "" : " --allow-missing")
                    + " would " + action.get() + ".");
        } else if (!plan.missing().isEmpty() && !allowMissing) {
            throw new Failure("nothing is changed, because something is missing (see above). Give a current file for"
                    + " every broker, also for one with an empty disk; if the rest is lost for good, add"
                    + " --allow-missing");
        } else {
            if (holdsCluster) {
                Path copy = Path.of(
                                reconciliation.config().storage().directories().get(0))
                        .resolve("metadata-replaced-" + reconciliation.nowMs() + ".backup");
                Files.createDirectories(copy.getParent());
                LocalFiles.write(copy, RecoveryFile.BACKUP, RecoveryFile.backupOf(present, reconciliation.nowMs()));
                out.println("The former metadata is kept in " + copy + ".");
            }
            store.write(present, plan.nodes());
            out.println("Done. Start the brokers. Retention and compaction stay off until moldau recover confirm.");
        }
    }

    private static void print(Plan plan, List<BrokerInventory> inventories, List<Path> files, PrintStream out) {
        Listing brokers = new Listing("broker", "logs", "set_aside", "size", "read_at", "file");
        for (int i = 0; i < files.size(); i++) {
            BrokerInventory inventory = inventories.get(i);
            long strays = inventory.logs().stream().filter(log -> log.stray()).count();
            brokers.row(
                    inventory.brokerId(),
                    inventory.logs().size() - strays,
                    strays,
                    Quantity.bytes(inventory.logs().stream()
                            .mapToLong(log -> log.bytes())
                            .sum()),
                    time(inventory.takenMs()),
                    files.get(i).toString());
        }
        Listing topics = new Listing("topic", "id", "partitions", "replicas", "end_offsets", "change");
        for (Plan.Topic topic : plan.topics()) {
            topics.row(
                    topic.name(),
                    topic.id(),
                    topic.partitions(),
                    topic.replicas(),
                    topic.endOffsets(),
                    topic.change().name().toLowerCase(Locale.ROOT));
        }
        List<String> missing =
                plan.missing().stream().map(line -> "MISSING: " + line).toList();
        for (List<String> paragraph : List.of(brokers.lines(), topics.lines(), plan.notes(), missing)) {
            if (!paragraph.isEmpty()) {
                out.println();
                paragraph.forEach(line -> out.println(Untrusted.visible(line)));
            }
        }
        out.println();
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
