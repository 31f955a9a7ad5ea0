package io.moldau.cli.records;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.Listing;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code moldau topic count}. */
@Command(
        description = {
            "Counts the committed records of a topic, on the brokers.",
            "Unlike a difference of offsets, this is exact with compaction and transactions."
        })
public final class TopicCount extends ScanCommand {
    @Option(names = "--by-partition", description = "Print a line for each partition")
    private boolean byPartition;

    /** A command that writes to {@code console}. */
    public TopicCount(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public Integer call() {
        Map<Integer, Long> counts = scan(null, Set.of(ScanOption.COUNT_ONLY), result -> true);
        if (byPartition) {
            Listing listing = new Listing("partition", "count");
            counts.forEach(listing::row);
            listing.print(format(), console.out());
        } else {
            printCount(counts.values().stream().mapToLong(Long::longValue).sum());
        }
        return 0;
    }
}
