package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions that this broker leads with an empty log in place of a lost one, or with a log that is known to have
 * lost records, and their alarm. A file in the log
 * directory lists them, so the alarm outlives a restart. It ends when an operator deletes the file, or when a mounted
 * volume hides it. Owned by the store's loop.
 */
public final class LostLogs {
    private static final Logger LOG = LoggerFactory.getLogger(LostLogs.class);

    public static final String ALARM = "log-begun-anew";

    /** Its first line is the version; each further one is the name of a partition's directory. */
    public static final String FILE = ".moldau_begun_anew";

    private static final String VERSION = "1";
    private static final long LOOK_MS = 2_000;

    private final LogStore store;
    private final Alarms alarms;
    private final Loop loop;

    /** The empty logs that have replaced missing ones, and the short ones, until their partitions have a leader. */
    private final Set<TopicPartition> replaced = new HashSet<>();

    /** Those of them that follow a leader, and that no role has shown in the ISR yet. */
    private final Set<TopicPartition> copying = new HashSet<>();

    /** Listed before their partitions have a leader: one from the ISR shows that nothing is lost. */
    private final Set<TopicPartition> presumed = new HashSet<>();

    /** The missing logs that a partition's recovery waits for, with the leader epoch of that time. */
    private final Map<TopicPartition, Integer> awaited = new HashMap<>();

    private final Map<LogDir, Listing> lost = new LinkedHashMap<>();
    private boolean mayLackLogs;
    private boolean isFirstRequest = true;
    private boolean stopped;

    LostLogs(LogStore store, Alarms alarms, Loop loop) {
        this.store = store;
        this.alarms = alarms;
        this.loop = loop;
    }

    /**
     * Reads the files of earlier runs; to be called once, when the logs are open.
     *
     * @param lostWrites whether the disks may lack what the broker had. On intact disks, a log is missing only if the
     *     broker has ended before it could create it
     * @param done runs on the loop
     */
    public void start(boolean lostWrites, Background background, Runnable done) {
        mayLackLogs = lostWrites;
        List<LogDir> directories = store.directories();
        directories.forEach(dir -> replaced.addAll(dir.shortLogs()));
        background.run(() -> directories.stream().map(LostLogs::read).toList(), loop, (found, error) -> {
            for (int i = 0; i < directories.size(); i++) {
                var listing = new Listing(directories.get(i), background);
                lost.put(listing.dir, listing);
                if (found != null) {
                    listing.partitions.addAll(found.get(i));
                    listing.proceed();
                }
            }
            report();
            done.run();
        });
    }

    private static List<TopicPartition> read(LogDir dir) {
        try {
            return !dir.isOnline() || !dir.disk().exists(FILE)
                    ? List.of()
                    : WholeFile.readText(dir.disk(), FILE)
                            .lines()
                            .skip(1)
                            .map(PartitionDirectory::parse)
                            .filter(Objects::nonNull)
                            .toList();
        } catch (IOException | MalformedFileException e) {
            LOG.warn("cannot read {} in {}, which lists partitions that have lost their records", FILE, dir, e);
            return List.of();
        }
    }

    /** Notes that the log store refuses an empty log in the place of a missing one. */
    void onRefused(AssignedReplica assigned) {
        if (mayLackLogs && assigned.state().isr().isEmpty()) {
            awaited.put(assigned.partition(), assigned.state().leaderEpoch());
        }
    }

    /** Runs {@code create} once a loss is on the disk: after a restart, the empty log would look like an unused one. */
    void beforeCreation(AssignedReplica assigned, boolean leads, LogDir dir, Runnable create) {
        Listing listing = lost.get(dir);
        ReplicaStatus status = assigned.replica();
        Integer awaitedIn = awaited.remove(assigned.partition());
        if (listing != null && awaitedIn != null && assigned.state().uncleanEpoch() > awaitedIn) {
            // The longest of the other logs leads, and the lost one may have been longer.
            LOG.warn(
                    "{} goes on without the lost log of this broker, which may have had more records",
                    assigned.partition());
            listing.add(assigned.partition(), create);
            return;
        } else if (mayLackLogs && status != ReplicaStatus.NEW) {
            replaced.add(assigned.partition());
            if (listing != null && (leads || status == ReplicaStatus.ALONE)) {
                listing.add(assigned.partition(), create);
                return;
            }
        } else if (isFirstRequest && status == ReplicaStatus.WITHOUT_LEADER && listing != null) {
            // The first run on a new disk refuses such a log. With it, the controller elects a replica that may be
            // behind.
            presumed.add(assigned.partition());
            listing.add(assigned.partition(), create);
            return;
        }
        create.run();
    }

    /** The controller's first request names every replica that the broker has had; later ones are new to it. */
    void onRequestApplied() {
        mayLackLogs = false;
        isFirstRequest = false;
    }

    /** A replica has taken its role. A follower gets the records again, unless its leader fails before it is in sync. */
    void onRole(Log log, PartitionState state, int brokerId) {
        int leader = state.leader();
        if (leader >= 0 && presumed.remove(log.partition()) && state.uncleanEpoch() < 0) {
            forget(log.partition());
        }
        if (leader < 0) {
            return;
        }
        boolean isInSync = state.isr().contains(brokerId);
        boolean isLost = replaced.remove(log.partition());
        if (isLost && !isInSync) {
            copying.add(log.partition());
        } else if (isInSync && copying.remove(log.partition())) {
            isLost |= state.unclean();
        }
        Listing listing = isLost && leader == brokerId ? lost.get(log.dir()) : null;
        if (listing != null) {
            if (log.dir().shortLogs().contains(log.partition())) {
                LOG.warn("{} leads with a log that has lost acknowledged records", log.partition());
            } else {
                LOG.error(
                        "{} has lost its log, and no other replica has one: it leads with a new log", log.partition());
            }
            if (listing.partitions.add(log.partition())) {
                listing.onChange();
            }
        }
    }

    /** A leader lacks records that it has seen in the bucket. Any thread. */
    public void onShortLeader(TopicPartition partition, LogDir dir) {
        loop.execute(() -> {
            Listing listing = lost.get(dir);
            if (listing != null && listing.partitions.add(partition)) {
                listing.onChange();
            }
        });
    }

    /** The replica is removed. The alarm stays: a partition that has moved still lacks the records. */
    void onRemoved(TopicPartition partition) {
        replaced.remove(partition);
        awaited.remove(partition);
        copying.remove(partition);
    }

    /** The topic is deleted, or the replica gets another log. */
    void forget(TopicPartition partition) {
        for (Listing listing : lost.values()) {
            if (listing.partitions.remove(partition)) {
                listing.onChange();
            }
        }
    }

    void stop() {
        stopped = true;
    }

    private void report() {
        List<String> files = new ArrayList<>();
        int count = 0;
        TopicPartition named = null;
        for (Listing listing : lost.values()) {
            if (!listing.partitions.isEmpty()) {
                files.add(listing.dir.name() + "/" + FILE);
                count += listing.partitions.size();
                // The names of internal topics sort first, and an operator looks for the others.
                named = listing.partitions.last();
            }
        }
        if (named == null) {
            alarms.clear(ALARM);
            return;
        }
        alarms.raise(
                ALARM,
                Alarm.Level.WARNING,
                named + (count == 1 ? "" : " and " + (count - 1) + " more")
                        + ": begun anew with an empty or shortened log, or the bucket has lost its stray, so records may be missing",
                "server.log has the cause. If a volume is not mounted, stop the broker, move the new files away, mount it and start the broker."
                        + " To accept the loss, delete " + String.join(" and ", files)
                        + ", the list of these partitions.");
    }

    /** The file of one log directory. One task at a time writes it or looks for it. */
    private final class Listing {
        final LogDir dir;
        final Background background;
        final NavigableSet<TopicPartition> partitions = new TreeSet<>();
        private final List<Runnable> waiting = new ArrayList<>();
        boolean isChanged;
        private boolean isBusy;
        private Loop.@Nullable Timer timer;

        Listing(LogDir dir, Background background) {
            this.dir = dir;
            this.background = background;
        }

        /** Runs {@code then} when the file has the partition, or cannot get it; never once the broker stops. */
        void add(TopicPartition partition, Runnable then) {
            partitions.add(partition);
            waiting.add(then);
            onChange();
        }

        private List<Runnable> takeWaiting() {
            List<Runnable> taken = List.copyOf(waiting);
            waiting.clear();
            return taken;
        }

        void onChange() {
            isChanged = true;
            report();
            proceed();
        }

        void proceed() {
            if (isBusy || stopped || (!isChanged && partitions.isEmpty())) {
                return;
            } else if (!dir.isOnline()) {
                takeWaiting().forEach(Runnable::run);
                return;
            } else if (timer != null) {
                timer.cancel();
            }
            List<TopicPartition> toWrite = isChanged ? List.copyOf(partitions) : null;
            List<Runnable> covered = takeWaiting();
            isChanged = false;
            isBusy = true;
            background.run(() -> toWrite == null ? dir.disk().exists(FILE) : write(toWrite), loop, (exists, error) -> {
                isBusy = false;
                if (error instanceof IOException e) {
                    dir.fail("writing " + FILE, e);
                    proceed();
                } else if (isChanged) {
                    proceed();
                } else if (Boolean.FALSE.equals(exists)) {
                    partitions.clear();
                    report();
                } else {
                    timer = loop.schedule(LOOK_MS, this::proceed);
                }
                if (!stopped) {
                    covered.forEach(Runnable::run);
                }
            });
        }

        /** Returns whether there is a file now. */
        private boolean write(List<TopicPartition> all) throws IOException {
            if (all.isEmpty()) {
                dir.disk().delete(FILE);
                return false;
            }
            WholeFile.replaceText(
                    dir.disk(),
                    FILE,
                    all.stream()
                            .map(PartitionDirectory::nameOf)
                            .collect(Collectors.joining("\n", VERSION + "\n", "\n")));
            return true;
        }
    }
}
