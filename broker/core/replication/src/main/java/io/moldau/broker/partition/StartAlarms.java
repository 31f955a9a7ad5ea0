package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps alarms raised while replicas, or their leaders, lack oldest records that no order has deleted. */
public final class StartAlarms {
    public static final String MISSING = "oldest-records-missing";
    public static final String DISPUTED = "leader-starts-later";

    /** A repair or the bucket often settles the matter before the first look. */
    private static final long INTERVAL_MS = 1_000;

    private final Alarms alarms;
    private final Loop loop;
    private final Clock clock;

    // On that loop.
    private final TreeMap<TopicPartition, String> missing = new TreeMap<>();
    private final TreeMap<TopicPartition, String> disputed = new TreeMap<>();

    public StartAlarms(Alarms alarms, Loop loop, Clock clock) {
        this.alarms = alarms;
        this.loop = loop;
        this.clock = clock;
    }

    /** Follows the replicas of one loop, on that loop. It looks at a replica again only while that has a problem. */
    public RoleObserver observer(Loop owner) {
        Set<Partition> watched = new HashSet<>();
        return new RoleObserver() {
            @Override
            public void onRole(Partition partition) {
                partition.log().head().onDoubt(() -> watch(partition));
                onConfig(partition);
            }

            @Override
            public void onConfig(Partition partition) {
                Log log = partition.log();
                if (log.head().missing() != null || log.head().disputedStart() > log.logStartOffset()) {
                    watch(partition);
                }
            }

            private void watch(Partition partition) {
                if (watched.add(partition)) {
                    owner.schedule(INTERVAL_MS, () -> {
                        watched.remove(partition);
                        if (report(partition)) {
                            watch(partition);
                        }
                    });
                }
            }
        };
    }

    /** Returns whether the replica has a problem. */
    private boolean report(Partition partition) {
        boolean serves = !(partition.role() instanceof Role.Unassigned)
                && !partition.log().integrity().context().isClosed();
        String lack = serves ? lackOf(partition.log()) : null;
        String dispute = serves ? disputeOf(partition) : null;
        TopicPartition id = partition.id();
        loop.execute(() -> {
            update(
                    MISSING,
                    missing,
                    id,
                    lack,
                    "The broker takes them from the bucket or another replica; moldau log audit says why it waits."
                            + " If no copy is left, restore the files or delete these records.");
            update(
                    DISPUTED,
                    disputed,
                    id,
                    dispute,
                    "To keep them, make this broker the leader, then stop the former one and delete its directory of the"
                            + " partition. Otherwise delete the records before the leader's start.");
        });
        return lack != null || dispute != null;
    }

    private static @Nullable String lackOf(Log log) {
        OffsetRange offsets = log.head().missing();
        return offsets == null ? null : log.partition() + " lacks " + offsets + ", which no order has deleted";
    }

    private @Nullable String disputeOf(Partition partition) {
        Log log = partition.log();
        long leaderStart = log.head().disputedStart();
        return partition.role() instanceof Role.Follower follower
                        && log.mayRemoveRecords()
                        && log.dir().isOnline()
                        && log.head()
                                .keepsRecordsBelow(leaderStart, log.config().retention(), clock.wallMs())
                ? "%s keeps %s, which no order has deleted and its leader, broker %d, lacks"
                        .formatted(
                                partition.id(), new OffsetRange(log.logStartOffset(), leaderStart), follower.leader())
                : null;
    }

    private void update(
            String name,
            NavigableMap<TopicPartition, String> problems,
            TopicPartition partition,
            @Nullable String problem,
            String remedy) {
        if (problem == null) {
            problems.remove(partition);
        } else {
            problems.put(partition, problem);
        }
        if (problems.isEmpty()) {
            alarms.clear(name);
        } else {
            String more = problems.size() == 1 ? "" : "; so do " + (problems.size() - 1) + " more";
            alarms.raise(name, Alarm.Level.WARNING, problems.firstEntry().getValue() + more, remedy);
        }
    }
}
