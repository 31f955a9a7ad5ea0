package io.moldau.report.placement;

import io.moldau.admin.LogDirDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Quantity;
import java.util.List;
import java.util.Map;

/** How far new replicas have been copied, by the sizes of their logs. */
public final class CopyProgress {

    private final Map<TopicPartition, List<Integer>> adding;
    private final long startMs;
    private long copiedAtStart = -1;

    /** @param adding the brokers that get a new replica, for each partition that moves */
    CopyProgress(Map<TopicPartition, List<Integer>> adding, long startMs) {
        this.adding = adding;
        this.startMs = startMs;
    }

    /**
     * One line, such as "3 of 12 partitions moved, 1.2 GiB of 4.5 GiB copied, 2 min left".
     *
     * @param left how many partitions are still moving
     */
    String describe(int left, List<LogDirDescription> directories, long nowMs) {
        Map<TopicPartition, Long> sizes = Layout.sizes(directories);
        long total = 0;
        long copied = 0;
        for (Map.Entry<TopicPartition, List<Integer>> each : adding.entrySet()) {
            total += sizes.getOrDefault(each.getKey(), 0L) * each.getValue().size();
        }
        for (LogDirDescription directory : directories) {
            copied += directory.replicas().entrySet().stream()
                    .filter(log -> adding.getOrDefault(log.getKey(), List.of()).contains(directory.broker()))
                    .mapToLong(log -> log.getValue().bytes())
                    .sum();
        }
        if (copiedAtStart < 0) {
            copiedAtStart = copied;
        }
        return (adding.size() - left) + " of " + adding.size() + " partitions moved, " + Quantity.bytes(copied) + " of "
                + Quantity.bytes(total) + " copied" + timeLeft(total - copied, copied - copiedAtStart, nowMs - startMs);
    }

    /** Such as ", 2 min left", from bytes and milliseconds; empty as long as nothing is copied. */
    public static String timeLeft(long left, long copied, long elapsedMs) {
        return copied <= 0 || elapsedMs <= 0
                ? ""
                : ", " + Quantity.duration((long) ((double) left / copied * elapsedMs)) + " left";
    }
}
