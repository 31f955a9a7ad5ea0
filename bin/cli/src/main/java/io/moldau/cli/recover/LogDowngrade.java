package io.moldau.cli.recover;

import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.directory.ChunkFiles;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.downgrade.Downgrade;
import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import io.moldau.broker.maintenance.downgrade.LogSurvey;
import io.moldau.broker.maintenance.downgrade.NewerRecord;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.KafkaReleaseConverter;
import io.moldau.config.BrokerConfig;
import io.moldau.report.Untrusted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau log downgrade}. */
@Command(
        description = {
            "Removes what a release of Kafka cannot read from the disks of a stopped broker. Records of",
            "topics, committed offsets, classic groups and transactions stay. After a crash, run it again.",
            "Only says what would change, also while the broker runs, unless --execute is given."
        })
public final class LogDowngrade implements Callable<Integer> {

    @Parameters(paramLabel = "<server.properties>", description = "The broker's configuration")
    private Path properties = Path.of("");

    @Option(
            names = "--kafka-version",
            required = true,
            paramLabel = "<release>",
            converter = KafkaReleaseConverter.class,
            description = "The Kafka that takes over: 2.8 to 3.9, or 4 for the way through 3.9 to KRaft")
    private KafkaRelease kafka = KafkaRelease.LAST_WITH_ZOOKEEPER;

    @Option(
            names = "--override",
            paramLabel = "<key=value>",
            description = "Overrides the file, as with broker start; may be repeated")
    private List<String> overrides = new ArrayList<>();

    @Option(
            names = "--discard-groups",
            description = "Also remove share groups that are not deleted, and members of the consumer protocol")
    private boolean discardsGroups;

    @Option(names = "--execute", description = "Change the disks")
    private boolean execute;

    private final Console console;

    /** A command that writes to {@code console}. */
    public LogDowngrade(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        BrokerConfig config = BrokerOptions.config(properties, overrides, console);
        if (execute) {
            try (StoppedBroker broker = StoppedBroker.lock(properties, config)) {
                run(broker.disks());
            }
        } else {
            run(config.storage().directories().stream()
                    .<Disk>map(directory -> FileDisk.scratch(Path.of(directory)))
                    .toList());
        }
        return 0;
    }

    private void run(List<Disk> disks) throws IOException {
        List<LogSurvey> logs = new ArrayList<>();
        List<Disk> caches = new ArrayList<>();
        for (Disk disk : disks) {
            survey(disk).stream().filter(log -> !log.isLoadable()).forEach(logs::add);
            if (!kafka.knowsChunkDirectory() && disk.isDirectory(ChunkFiles.DIRECTORY)) {
                caches.add(disk);
            }
        }
        if (logs.isEmpty() && caches.isEmpty()) {
            console.out().println("Nothing to remove for Kafka " + kafka + ".");
            return;
        }
        logs.forEach(this::print);
        caches.forEach(disk -> console.out().println(disk.name() + ": remove the cache " + ChunkFiles.DIRECTORY));
        if (!discardsGroups && logs.stream().anyMatch(log -> !log.groupsInUse().isEmpty())) {
            throw new Failure("nothing has changed, because these groups are in use. While the broker runs, delete"
                    + " the share groups and lower group.version; or give --discard-groups on every broker");
        }
        if (!execute) {
            console.err().println("This is a dry run: stop the broker, and add --execute.");
            return;
        }
        for (Disk disk : disks) {
            requireOwner(disk);
        }
        logs.forEach(LogDowngrade::downgrade);
        for (Disk disk : caches) {
            ChunkFiles.clear(disk);
            if (disk.exists(ChunkFiles.DIRECTORY)) {
                throw new Failure(disk.name() + "/" + ChunkFiles.DIRECTORY + " still has files: move it away");
            }
            disk.syncDirectory("");
        }
        console.out()
                .println("Done. Start the broker; after the last one, run moldau preflight --kafka-version " + kafka);
    }

    /** The new files belong to this user, and the broker has to write to them. */
    private static void requireOwner(Disk disk) throws IOException {
        String owner = Files.getOwner(Path.of(disk.name(), MetaProperties.NAME)).getName();
        if (System.getProperty("user.name").equals("root") && !owner.equals("root")) {
            throw new Failure(disk.name() + " belongs to user " + owner + ": run this command as that user");
        }
    }

    private List<LogSurvey> survey(Disk disk) {
        try {
            if (!disk.exists(MetaProperties.NAME)) {
                throw new Failure(disk.name() + " has no " + MetaProperties.NAME + ": mount it, or correct log.dirs");
            }
            return LogSurvey.take(disk, kafka);
        } catch (IOException e) {
            throw new Failure(disk.name() + ": " + e.getMessage(), e);
        }
    }

    private static void downgrade(LogSurvey log) {
        try {
            Downgrade.run(log);
        } catch (IOException e) {
            throw new Failure(log.partition() + ": " + e.getMessage() + "; then run this command again", e);
        }
    }

    private void print(LogSurvey log) {
        log.counts().forEach((kind, records) -> {
            if (kind.stops(kafka)) {
                String verb = kind == NewerRecord.TRANSACTION_VERSION_2 ? "convert" : "remove";
                console.out().println(log.partition() + ": " + verb + " " + kind.counted(records));
            }
        });
        log.groupsInUse()
                .forEach(group -> console.out()
                        .println("  group " + Untrusted.word(group) + " loses its members and acknowledgements"));
    }
}
