package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.RemoteAdmin.RemoteTopic;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.LogInventory;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau remote list}. */
@Command(description = "Lists the topics in the brokers' bucket, of whatever cluster they are.")
public final class RemoteList extends AdminCommand {
    @Parameters(arity = "0..*", paramLabel = "<topic>", description = "Only the topics of these names")
    private List<String> names = List.of();

    @Option(names = "--partitions", description = "A row for each partition, with its offsets")
    private boolean byPartition;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public RemoteList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<RemoteTopic> topics =
                Futures.await(admin.remote().topics(name -> names.isEmpty() || names.contains(name)));
        (byPartition ? partitions(topics) : topics(topics)).print(format.format(), console.out());
        console.out().flush();
        topics.stream()
                .filter(topic -> topic.problem() != null)
                .forEach(topic -> console.warn("topic " + topic.name() + ": " + topic.problem()));
        if (topics.isEmpty() && format.format() != Format.JSON) {
            console.err().println(names.isEmpty() ? "The bucket has no topics." : "The bucket has no such topic.");
        }
    }

    private static Listing topics(List<RemoteTopic> topics) {
        Listing listing =
                new Listing("topic", "id", "cluster", "state", "partitions", "offsets", "bytes", "uploaded_until");
        for (RemoteTopic topic : topics) {
            listing.row(
                    topic.name(),
                    topic.id().toString(),
                    topic.clusterId(),
                    topic.state().name().toLowerCase(Locale.ROOT),
                    topic.endOffsets().size(),
                    offsets(topic),
                    topic.bytes(),
                    LogInventory.time(topic.uploadedUntilMs()));
        }
        return listing;
    }

    /** How many offsets the bucket has of all partitions together. */
    static long offsets(RemoteTopic topic) {
        return IntStream.range(0, topic.endOffsets().size())
                .mapToLong(i -> topic.endOffsets().get(i) - topic.startOffsets().get(i))
                .sum();
    }

    private static Listing partitions(List<RemoteTopic> topics) {
        Listing listing = new Listing("topic", "id", "partition", "start_offset", "end_offset");
        for (RemoteTopic topic : topics) {
            for (int i = 0; i < topic.endOffsets().size(); i++) {
                listing.row(
                        topic.name(),
                        topic.id().toString(),
                        i,
                        topic.startOffsets().get(i),
                        topic.endOffsets().get(i));
            }
        }
        return listing;
    }
}
