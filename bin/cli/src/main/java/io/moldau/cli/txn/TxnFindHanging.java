package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau txn find-hanging}. */
@Command(
        description = {
            "Finds transactions that are open in a partition, but that no coordinator will ever end.",
            "read_committed consumers do not get past them: end each with moldau txn abort."
        })
public final class TxnFindHanging extends AdminCommand {

    @Parameters(
            paramLabel = "<topic[:partitions]>",
            arity = "0..*",
            description = "Where to look, such as orders or orders:0,3; without any, in all topics")
    private List<String> choices = List.of();

    @Option(
            names = "--older-than",
            paramLabel = "<duration>",
            converter = UnitConverters.Minutes.class,
            description = "Only transactions whose last record is older; younger ones may be on their way to their"
                    + " coordinator. A number counts minutes (default: 15m)")
    private Duration age = Duration.ofMinutes(15);

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;

    /** A command that writes to {@code console}; the age of records is relative to the time of {@code clock}. */
    public TxnFindHanging(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    protected void run(Admin admin, Console console) {
        long latestMs = clock.millis() - age.toMillis();
        Listing listing = new Listing("topic", "partition", "producer_id", "producer_epoch", "start_offset", "idle_ms");
        List<TopicPartition> searched = partitions(admin);
        List<OpenTransaction> hanging =
                OpenTransaction.find(admin, searched, producer -> producer.lastTimestampMs() <= latestMs).stream()
                        .filter(OpenTransaction::isHanging)
                        .toList();
        hanging.forEach(each -> listing.row(
                each.partition().topic(),
                each.partition().partition(),
                each.producer().producerId(),
                each.producer().producerEpoch(),
                each.producer().startOffset(),
                clock.millis() - each.producer().lastTimestampMs()));
        listing.print(format.format(), console.out());
        OpenTransaction.checkLeaders(admin, searched);
        if (hanging.isEmpty() && format.format() == Format.TEXT) {
            console.out().println("No transaction hangs.");
        }
    }

    private List<TopicPartition> partitions(Admin admin) {
        return choices.isEmpty()
                ? Futures.await(admin.topics()).stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                        .toList()
                : choices.stream()
                        .flatMap(choice -> PartitionChoice.parse(choice).find(admin).stream())
                        .toList();
    }
}
