package io.moldau.broker.tier.watch;

import io.moldau.broker.partition.Role;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/** Keeps an alarm raised while a broker without a bucket has logs that continue in one. On the controller loop. */
public final class MissingBucket {
    public static final String ALARM = "bucket-missing";

    private final Alarms alarms;
    private final Loop loop;
    private final TreeSet<TopicPartition> marked = new TreeSet<>();

    public MissingBucket(Alarms alarms, Loop loop) {
        this.alarms = alarms;
        this.loop = loop;
    }

    /** Follows the replicas of one loop, on that loop. */
    public RoleObserver observer() {
        Set<TopicPartition> reported = new HashSet<>();
        return partition -> {
            TopicPartition id = partition.id();
            boolean isMarked = !(partition.role() instanceof Role.Unassigned)
                    && (partition.log().tier().isMarked()
                            || (partition.awaitedLeadership() != null
                                    && partition.continuity().isKnownInBucket()));
            if (isMarked ? reported.add(id) : reported.remove(id)) {
                loop.execute(() -> update(id, isMarked));
            }
        };
    }

    private void update(TopicPartition partition, boolean isMarked) {
        if (isMarked) {
            marked.add(partition);
        } else {
            marked.remove(partition);
        }
        if (marked.isEmpty()) {
            alarms.clear(ALARM);
            return;
        }
        alarms.raise(
                ALARM,
                Alarm.Level.WARNING,
                "only the bucket has the older records of " + marked.first()
                        + (marked.size() == 1 ? "" : " and " + (marked.size() - 1) + " more")
                        + ", and tiered storage is off here: it cannot serve them, and no broker uploads",
                "Restart it with " + RemoteConfig.ENABLE + "=true and the " + RemoteConfig.URL + " that it had.");
    }
}
