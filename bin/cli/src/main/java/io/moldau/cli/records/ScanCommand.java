package io.moldau.cli.records;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.PartitionChoice;
import io.moldau.report.records.ScanClient;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base of {@code topic grep} and {@code topic count}: the options that choose the records to scan. */
abstract class ScanCommand extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "<topic>", description = "The topic to scan")
    private String topic = "";

    @Option(
            names = "--partition",
            paramLabel = "<n>",
            split = ",",
            description = "Only these partitions; may be repeated")
    private List<Integer> only = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "<time>",
            description = "Only records with this timestamp or a later one: how long ago, such as 15m, 2h or 7d,"
                    + " or a time such as 2026-11-01T10:00")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "<time>", description = "Only records with an earlier timestamp")
    private @Nullable String until;

    @Option(names = "--from-offset", paramLabel = "<offset>", description = "Start at this offset of each partition")
    private long fromOffset;

    @Option(names = "--no-speculation", description = "Do not repeat a slow task on another replica")
    private boolean noSpeculation;

    @Mixin
    private FormatOption format = new FormatOption();

    ScanCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    final String topic() {
        return topic;
    }

    final Format format() {
        return format.format();
    }

    /**
     * Passes on the results, each partition in the order of its offsets, until they end or {@code wantsMore} returns
     * false.
     *
     * @param pattern null selects every record
     * @return the number of matches in the results, by partition
     */
    final SortedMap<Integer, Long> scan(
            @Nullable String pattern, Set<ScanOption> options, Predicate<ScanResult> wantsMore) {
        long sinceMs = ScanClient.timeMs(since, Instant.now(), ZoneId.systemDefault());
        long untilMs = ScanClient.timeMs(until, Instant.now(), ZoneId.systemDefault());
        if (until != null && sinceMs > untilMs) {
            throw new Failure("--since " + since + " is later than --until " + until);
        }
        if (fromOffset < 0) {
            throw new Failure("--from-offset must not be negative");
        }
        Set<ScanOption> all = EnumSet.copyOf(options);
        if (noSpeculation) {
            all.add(ScanOption.NO_SPECULATION);
        }
        ScanRequest.Builder request = ScanRequest.builder()
                .pattern(pattern)
                .options(ScanOption.encode(all))
                .sinceMs(sinceMs)
                .untilMs(untilMs);
        SortedMap<Integer, Long> counts = new TreeMap<>();
        try (Admin admin = connect()) {
            ScanClient scan = new ScanClient(admin, new PartitionChoice(topic, only), fromOffset, request);
            scan.remaining().forEach(each -> counts.put(each.partition(), 0L));
            while (!scan.hasEnded()) {
                for (ScanResult result : scan.poll(admin)) {
                    warnOfDeleted(result);
                    counts.merge(result.partition(), result.matchCount(), Long::sum);
                    if (!wantsMore.test(result)) {
                        scan.stop(admin);
                        break;
                    }
                }
            }
        }
        return counts;
    }

    private void warnOfDeleted(ScanResult result) {
        if (result.deletedOffsets() > 0) {
            console.err()
                    .println("moldau: offsets " + (result.nextOffset() - result.deletedOffsets()) + " to "
                            + (result.nextOffset() - 1) + " of " + new TopicPartition(topic, result.partition())
                            + " were deleted before the scan reached them");
        }
    }

    final void printCount(long count) {
        if (format() == Format.JSON) {
            Json.print(Map.of("count", count), console.out());
        } else {
            console.out().println(count);
        }
    }
}
