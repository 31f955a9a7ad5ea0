package io.moldau.cli.preflight;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.Probe;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.broker.startup.BrokerIdentity;
import io.moldau.broker.startup.StartupException;
import io.moldau.cli.diagnosis.ZooKeeperNodes;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Quantity;
import io.moldau.report.health.Check;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether the log directories of the file are this broker's, and the next process can use them. Opens no log. */
record DiskChecks(Subject subject, Report report) {

    private static final long MIN_FREE_BYTES = 100 << 20;
    private static final int LOW_FREE_PERCENT = 10;
    private static final String ROOT = "root";

    /** The names that Kafka takes for logs, and the one other directory that it passes over. */
    private static final Pattern KNOWN_TO_KAFKA =
            Pattern.compile(".+-\\d{1,10}(\\.[^.\\s]+-(delete|future|stray))?|remote-log-index-cache");

    /** The id in the file, or else in a log directory; -1 without one. */
    static int brokerId(BrokerFile file) {
        BrokerConfig config = file.config();
        if (config != null && config.brokerId() >= 0) {
            return config.brokerId();
        }
        return file.directories().stream()
                .mapToInt(DiskChecks::ownerOf)
                .filter(id -> id >= 0)
                .findFirst()
                .orElse(-1);
    }

    private static int ownerOf(Path directory) {
        try {
            MetaProperties found = MetaProperties.read(FileDisk.scratch(directory));
            return found == null ? -1 : found.brokerId();
        } catch (IOException | MalformedFileException e) {
            return -1; // the checks of that directory say why
        }
    }

    /** Whether this user can write into a directory, once it is created. */
    static boolean canCreate(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return Files.isDirectory(existing) && Files.isWritable(existing);
    }

    void examine() {
        if (subject.file().config() == null) {
            return;
        }
        Set<TopicPartition> logs = new TreeSet<>();
        Set<TopicPartition> withoutDirectory = new TreeSet<>();
        for (Path directory : subject.file().directories()) {
            try {
                if (Files.isDirectory(directory)) {
                    examine(directory, logs);
                    withoutDirectory.addAll(unusedLogs(directory));
                } else {
                    absent(directory);
                }
            } catch (IOException e) {
                report.obstacle(
                        "log_directory",
                        "cannot read the log directory " + directory + ": "
                                + (e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
                        "the replicas in it would be offline",
                        "run preflight as the broker's user; if you did, repair the directory");
            }
        }
        logs.addAll(withoutDirectory);
        LiveCluster cluster = subject.cluster();
        if (cluster != null) {
            compare(cluster, logs);
        }
        if (!subject.isBackToKafka()) {
            unassigned(logs);
        }
    }

    private void absent(Path directory) {
        report.add(
                !canCreate(directory),
                "log_directory",
                "there is no log directory " + directory,
                canCreate(directory)
                        ? "the broker creates it, on the volume of its parent"
                        : "the broker cannot create it",
                "correct log.dirs, mount the volume, or create the directory for the broker's user");
    }

    private void examine(Path directory, Set<TopicPartition> logs) throws IOException {
        List<Path> entries = list(directory);
        List<String> names = entries.stream()
                .filter(Files::isDirectory)
                .map(entry -> entry.getFileName().toString())
                .toList();
        List<TopicPartition> own = names.stream()
                .flatMap(name -> Stream.ofNullable(PartitionDirectory.parse(name)))
                .filter(partition -> !partition.topic().equals("__cluster_metadata"))
                .toList();
        List<TopicPartition> twice = own.stream().filter(logs::contains).toList();
        logs.addAll(own);
        if (!twice.isEmpty()) {
            report.obstacle(
                    "duplicate_log",
                    directory + " and another log directory both have " + Check.some(twice),
                    "Kafka does not start with two logs of a partition, and Moldau sets one aside",
                    "move the older log out of the log directories");
        }
        identity(directory);
        access(directory, entries);
        space(directory, own.size());
        names(directory, names);
    }

    private static List<TopicPartition> unusedLogs(Path directory) throws IOException {
        return UnusedLogs.read(FileDisk.scratch(directory)).stream()
                .filter(log -> !log.isUsed())
                .flatMap(log -> Stream.ofNullable(PartitionDirectory.parse(log.directory())))
                .toList();
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    private void identity(Path directory) throws IOException {
        Path file = directory.resolve(MetaProperties.NAME);
        if (!Files.exists(file)) {
            report.warning(
                    "meta_properties",
                    directory + " has no " + MetaProperties.NAME,
                    "the broker takes it for a new directory of its own",
                    "if it is not new, mount its volume or correct log.dirs");
            return;
        } else if (!Files.isReadable(file)) {
            throw new AccessDeniedException(file.toString());
        }
        LiveCluster cluster = subject.cluster();
        boolean isRetired = subject.decoded(StorePaths.MIGRATION, MigrationNode::decode)
                .flatMap(MigrationNode::problem)
                .isPresent();
        String running = cluster == null ? null : cluster.facts().cluster().id();
        try {
            BrokerIdentity.read(
                    List.of(FileDisk.scratch(directory)),
                    subject.broker(),
                    isRetired ? running : subject.storedClusterId().orElse(running));
        } catch (StartupException e) {
            report.obstacle(
                    "meta_properties",
                    String.valueOf(e.getMessage()),
                    subject.successor() + " does not start",
                    "use the file of the broker that owns this directory; change " + file + " only if it is damaged");
        }
    }

    private void access(Path directory, List<Path> entries) throws IOException {
        Path marker = directory.resolve(MetaProperties.NAME);
        PosixFileAttributes owner =
                Files.readAttributes(Files.exists(marker) ? marker : directory, PosixFileAttributes.class);
        String name = owner.owner().getName();
        String user = System.getProperty("user.name");
        // Root may do everything, so its own access says nothing about that of the broker's user.
        PosixFileAttributes other = user.equals(ROOT) && !name.equals(ROOT) ? owner : null;
        List<Path> paths = new ArrayList<>(List.of(directory));
        List<Path> closed = new ArrayList<>();
        for (Path entry : entries) {
            if (!Files.isDirectory(entry)) {
                paths.add(entry);
            } else if (KNOWN_TO_KAFKA.matcher(entry.getFileName().toString()).matches()) {
                paths.add(entry);
                try {
                    list(entry).stream().filter(path -> isClosed(path, other)).forEach(closed::add);
                } catch (AccessDeniedException | NoSuchFileException e) {
                    // The directory is reported as closed itself, or the running broker has deleted it.
                }
            }
        }
        closed.addAll(0, paths.stream().filter(path -> isClosed(path, other)).toList());
        if (!closed.isEmpty()) {
            report.obstacle(
                    "permissions",
                    "user " + (other == null ? user : name) + " cannot read and write " + Check.some(closed),
                    "a broker takes a log directory offline in which it cannot open a file",
                    "let the broker's user own them and write to them (chown, chmod u+rwX), and mount the volume writable");
        }
        if (!name.equals(user)) {
            report.warning(
                    "user",
                    directory + " belongs to user " + name + ", and preflight runs as " + user,
                    "a broker of another user writes files that " + name
                            + " cannot change, and may be able to read other" + " certificates",
                    "run preflight, and start " + subject.successor() + ", as " + name);
        }
    }

    /** @param other a file of the user whose access counts; null for the user of this process */
    private static boolean isClosed(Path path, @Nullable PosixFileAttributes other) {
        try {
            PosixFileAttributes file = Files.readAttributes(path, PosixFileAttributes.class);
            boolean isOpen = Files.isReadable(path)
                    && Files.isWritable(path)
                    && (!file.isDirectory() || Files.isExecutable(path));
            if (isOpen && other != null) {
                int from = file.owner().equals(other.owner()) ? 0 : file.group().equals(other.group()) ? 3 : 6;
                isOpen = PosixFilePermissions.toString(file.permissions())
                        .startsWith(file.isDirectory() ? "rwx" : "rw", from);
            }
            return !isOpen && Files.exists(path);
        } catch (IOException e) {
            return !(e instanceof NoSuchFileException); // the running broker deletes segments
        }
    }

    private void space(Path directory, int logs) throws IOException {
        FileStore volume = Files.getFileStore(directory);
        report.examined("Disk: " + directory + ", " + Report.count(logs, "log") + ", "
                + Quantity.bytes(volume.getUsableSpace()) + " free");
        space(directory, volume.getUsableSpace(), volume.getTotalSpace(), report);
    }

    static void space(Path directory, long freeBytes, long totalBytes, Report report) {
        if (freeBytes < Math.max(MIN_FREE_BYTES, totalBytes / 100 * LOW_FREE_PERCENT)) {
            report.add(
                    freeBytes < MIN_FREE_BYTES,
                    "free_space",
                    directory + ": " + Quantity.bytes(freeBytes) + " of " + Quantity.bytes(totalBytes) + " are free",
                    "the new broker writes checkpoints and copies what it has missed; a full disk goes offline",
                    "enlarge the volume, or free files on it that are no logs");
        }
    }

    private void names(Path directory, List<String> names) {
        List<String> foreign = names.stream()
                .filter(KNOWN_TO_KAFKA.asMatchPredicate().negate())
                .toList();
        if (!foreign.isEmpty()) {
            report.add(
                    subject.isBackToKafka(),
                    "foreign_directory",
                    directory + " has directories that are no logs: " + Check.some(foreign),
                    "Moldau ignores them, but Kafka does not start with them",
                    "move them out of the log directory");
        }
        List<String> strays =
                names.stream().filter(name -> name.endsWith("-stray")).toList();
        if (!strays.isEmpty() && !hasStrayAlarm()) {
            report.add(
                    subject.isBackToKafka(),
                    "stray",
                    directory + " has logs that were set aside: " + Check.some(strays),
                    subject.isBackToKafka()
                            ? "they may have records that no replica has, and Kafka has no command for them"
                            : "Moldau raises an alarm for them, so moldau cluster health waits",
                    (subject.isBackToKafka() ? "" : "after the replacement, ")
                            + "moldau log strays lists them: discard or adopt each");
        }
        List<String> tiered = names.stream()
                .filter(name -> PartitionDirectory.parse(name) != null
                        && Files.exists(directory.resolve(name).resolve(TierFile.NAME)))
                .toList();
        if (subject.isBackToKafka() && !tiered.isEmpty()) {
            report.obstacle(
                    "tiered_log",
                    directory + " has logs with the file " + TierFile.NAME + ": " + Check.some(tiered),
                    "only the bucket has their older records, and Kafka would start without them",
                    "set " + TopicTiering.ENABLE
                            + "=false for their topics, and let Moldau run with its bucket until the records have returned: moldau job list");
        }
        List<String> damaged = names.stream()
                .filter(name -> PartitionDirectory.parse(name) != null && isQuarantined(directory, name))
                .toList();
        if (subject.isBackToKafka() && !damaged.isEmpty()) {
            report.obstacle(
                    "quarantine",
                    directory + " has damaged records in quarantine: " + Check.some(damaged),
                    "Kafka knows no quarantine: it would serve them, or cut the log off before them",
                    "repair them: moldau log audit");
        }
    }

    /** The health of the cluster names such a broker's strays already. */
    private boolean hasStrayAlarm() {
        LiveCluster cluster = subject.cluster();
        return cluster != null
                && cluster.facts().probes().get(subject.broker()) instanceof Probe.Answered answered
                && answered.alarms().stream().anyMatch(alarm -> alarm.name().equals(StrayAlarm.NAME));
    }

    private static boolean isQuarantined(Path directory, String log) {
        try {
            return Files.exists(directory.resolve(log).resolve(QuarantineFile.NAME))
                    && !QuarantineFile.read(FileDisk.scratch(directory), log)
                            .damaged()
                            .isEmpty();
        } catch (IOException | MalformedFileException e) {
            return true;
        }
    }

    /** Finds a file with other directories than the running broker has, and a run on another machine. */
    private void compare(LiveCluster cluster, Set<TopicPartition> logs) {
        List<String> unlisted = cluster.facts().directories().stream()
                .filter(each ->
                        each.broker() == subject.broker() && !each.replicas().isEmpty())
                .map(LogDirDescription::path)
                .filter(path -> subject.file().directories().stream().noneMatch(own -> isSame(own, Path.of(path))))
                .toList();
        List<TopicPartition> missing = new ArrayList<>();
        cluster.facts()
                .cluster()
                .topics()
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition -> partition.inSync().contains(subject.broker()))
                        .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                        .filter(name -> !logs.contains(name))
                        .forEach(missing::add));
        if (!unlisted.isEmpty() || !missing.isEmpty()) {
            report.obstacle(
                    "missing_logs",
                    unlisted.isEmpty()
                            ? "broker " + subject.broker() + " is in the ISR of " + Check.some(missing)
                                    + ", but no log directory here has their logs"
                            : "broker " + subject.broker() + " has logs in " + String.join(", ", unlisted)
                                    + ", which is not among the log directories of the file",
                    subject.successor() + " would start without these records",
                    "run preflight on that broker's machine, and list all its directories in log.dirs, by absolute paths");
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException e) {
            return false;
        }
    }

    /** Kafka leaves such logs where they are, and says nothing. */
    private void unassigned(Set<TopicPartition> logs) {
        ZooKeeperNodes nodes = subject.zooKeeper();
        if (nodes == null
                || subject.storedClusterId().isEmpty()
                || !nodes.denied().isEmpty()) {
            return;
        }
        Set<TopicPartition> unused = new TreeSet<>(logs);
        for (String topic : subject.storedTopics()) {
            subject.decoded(StorePaths.topic(topic), data -> TopicNode.decode(topic, data))
                    .ifPresent(node -> node.assignments().forEach((partition, assignment) -> {
                        if (assignment.replicas().contains(subject.broker())) {
                            unused.remove(new TopicPartition(topic, partition));
                        }
                    }));
        }
        if (!unused.isEmpty()) {
            report.warning(
                    "unassigned_log",
                    "broker " + subject.broker() + " has logs of which it is no replica: " + Check.some(unused),
                    "Moldau keeps them as strays and raises an alarm, so moldau cluster health waits",
                    "after the replacement, moldau log strays lists them: discard or adopt each");
        }
    }
}
