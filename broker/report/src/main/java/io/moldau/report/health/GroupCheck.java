package io.moldau.report.health;

import static io.moldau.report.health.Severity.RISK;

import io.moldau.report.PartitionLag;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Facts.IdleGroup;
import java.time.Duration;

/** Checks groups without members. */
enum GroupCheck implements Check {
    ABANDONED_GROUP {
        @Override
        void examine(IdleGroup group, Facts facts, Findings findings) {
            long lag = PartitionLag.sum(group.lags());
            if (group.grows() && waitingSeconds(group) > MAX_DOWNTIME.toSeconds()) {
                findings.add(
                        RISK,
                        "group " + group.name() + " has no members, and its lag grows: " + lag + " records, the oldest"
                                + " waits for " + text(waitingSeconds(group)),
                        "its application does not process them, and retention will delete them",
                        "start its consumers; if it is not needed any more: moldau group delete "
                                + Untrusted.word(group.name()));
            }
        }
    },
    OFFSETS_EXPIRE {
        @Override
        void examine(IdleGroup group, Facts facts, Findings findings) {
            long keptSeconds =
                    60 * facts.settings().ofAnyBroker("offsets.retention.minutes", DEFAULT_RETENTION_MINUTES);
            long waiting = waitingSeconds(group);
            if (!group.isShare() && waiting * 100 > keptSeconds * EXPIRING_PERCENT) {
                findings.add(
                        RISK,
                        "group " + group.name() + " has had no members for up to " + text(waiting)
                                + ", and offsets are deleted after " + text(keptSeconds),
                        "after that its consumers begin at auto.offset.reset, and skip or repeat records",
                        "start a consumer of the group once, or write its offsets anew: moldau group reset "
                                + Untrusted.word(group.name()) + " --shift-by 0 --execute");
            }
        }
    },
    DEAD_GROUP {
        @Override
        void examine(IdleGroup group, Facts facts, Findings findings) {
            boolean gone = !group.lags().isEmpty()
                    && group.lags().stream()
                            .allMatch(lag -> facts.cluster().topics().stream()
                                    .noneMatch(topic ->
                                            topic.name().equals(lag.partition().topic())));
            if (gone) {
                findings.add(
                        RISK,
                        "group " + group.name() + " has no members, and " + "offsets of deleted topics only",
                        "monitors report it for ever; if a topic of that name is created again, its offsets are wrong",
                        "keep the offsets if the topics are only missing, as after a loss of metadata (moldau log strays);"
                                + " if they were deleted on purpose: moldau group delete "
                                + Untrusted.word(group.name()));
            }
        }
    };

    /** An application may be down that long for an update. */
    private static final Duration MAX_DOWNTIME = Duration.ofMinutes(10);

    private static final long DEFAULT_RETENTION_MINUTES = 7 * 24 * 60;
    private static final int EXPIRING_PERCENT = 70;

    abstract void examine(IdleGroup group, Facts facts, Findings findings);

    @Override
    public void examine(Facts facts, Findings findings) {
        facts.idleGroups().forEach(group -> examine(group, facts, findings));
    }

    /** The age of the oldest record that the group has not read. */
    private static long waitingSeconds(IdleGroup group) {
        return PartitionLag.maxSeconds(group.lags()).orElse(0L);
    }

    private static String text(long seconds) {
        Duration duration = Duration.ofSeconds(seconds);
        return duration.toDays() > 1
                ? duration.toDays() + " days"
                : duration.toHours() > 1 ? duration.toHours() + " hours" : duration.toMinutes() + " minutes";
    }
}
