package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.SegmentDescription;
import io.moldau.admin.SegmentDescription.Local;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.Quantity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau topic explain-retention}. */
@Command(
        description = {
            "Says for each segment of a topic why it is still on disk, and when it goes.",
            "Retention deletes whole segments, the oldest first, every",
            "log.retention.check.interval.ms; the files go file.delete.delay.ms later.",
            "Of a tiered topic it lists the bucket's segments as well, and says when the others leave the disk."
        })
public final class TopicExplainRetention extends AdminCommand {

    /** The retention settings, in the order in which the heading prints them. */
    private static final List<String> LIMITS = List.of("cleanup.policy", "retention.ms", "retention.bytes");

    private static final List<String> LOCAL_LIMITS = List.of("local.retention.ms", "local.retention.bytes");

    @Parameters(paramLabel = "<topic[:n,n]>", description = "All partitions of a topic, or some")
    private String name = "";

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public TopicExplainRetention(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        PartitionChoice choice = PartitionChoice.parse(name);
        Map<TopicPartition, List<SegmentDescription>> partitions = segments(admin, choice.find(admin));
        boolean isTiered = partitions.values().stream().flatMap(List::stream).anyMatch(each -> each.local() != null);
        Listing listing = format.format() == Format.JSON
                ? new Listing(
                        "partition",
                        "base_offset",
                        "end_offset",
                        "bytes",
                        "newest_ms",
                        "reason",
                        "due_ms",
                        "bytes_until_due",
                        "explanation")
                : new Listing("partition", "offsets", "size", "newest_record", "explanation");
        partitions.forEach((partition, segments) -> {
            for (SegmentDescription segment : segments) {
                if (format.format() == Format.JSON) {
                    listing.row(
                            partition.partition(),
                            segment.baseOffset(),
                            segment.endOffset(),
                            segment.isUnread() ? null : segment.bytes(),
                            orNull(segment.newestMs()),
                            segment.reason(),
                            orNull(segment.dueMs()),
                            orNull(segment.bytesUntilDue()),
                            explain(segment));
                } else {
                    listing.row(
                            partition.partition(),
                            segment.baseOffset() + ".." + segment.endOffset(),
                            segment.isUnread() ? null : Quantity.bytes(segment.bytes()),
                            segment.newestMs() < 0 ? null : time(segment.newestMs()),
                            explain(segment));
                }
            }
        });
        if (format.format() == Format.TEXT) {
            console.out().println("Topic " + choice.topic() + limits(admin, choice.topic(), isTiered));
        }
        List<SegmentDescription> rows =
                partitions.values().stream().flatMap(List::stream).toList();
        (isTiered ? withLocal(listing, rows) : listing).print(format.format(), console.out());
    }

    private Listing withLocal(Listing listing, List<SegmentDescription> rows) {
        List<Local> locals = rows.stream()
                .map(row -> Objects.requireNonNullElse(row.local(), new Local("RETURNED", -1, -1)))
                .toList();
        Listing facts = format.format() != Format.JSON
                ? listing
                : listing.with("local_reason", locals, Local::reason)
                        .with("local_due_ms", locals, local -> orNull(local.dueMs()))
                        .with("local_bytes_until_due", locals, local -> orNull(local.bytesUntilDue()));
        return facts.with("on_disk", locals, TopicExplainRetention::explainLocal);
    }

    private static String explainLocal(Local local) {
        String until = until(local.dueMs(), local.bytesUntilDue());
        return switch (local.reason()) {
            case "REMOTE_ONLY" -> "no: only in the bucket";
            case "ACTIVE" -> "yes: the active segment is not uploaded before it is sealed";
            case "NOT_STABLE" -> "yes: its upload waits for a replica or an open transaction";
            case "NOT_UPLOADED" -> "yes: it waits for its upload";
            case "UPLOADS_PAUSED" -> "yes: remote.log.copy.disable pauses the uploads";
            case "WITHIN_LIMITS" ->
                "uploaded, and stays" + (until.isEmpty() ? ": the topic has no local limits" : until);
            case "DUE" -> "uploaded, and leaves with the next pass";
            case "RETURNED" -> "yes: the topic is no longer tiered";
            default -> local.reason();
        };
    }

    private static Map<TopicPartition, List<SegmentDescription>> segments(
            Admin admin, List<TopicPartition> partitions) {
        try {
            return Futures.await(admin.logs().segments(partitions));
        } catch (ApiException e) {
            if (e.error() == ErrorCode.UNSUPPORTED_VERSION) {
                throw new Failure(
                        "only Moldau's brokers describe their segments, and a leader of this topic is a Kafka"
                                + " broker; look into its directory with moldau log dump",
                        e);
            }
            throw e;
        }
    }

    private static String limits(Admin admin, String topic, boolean isTiered) {
        List<String> keys =
                isTiered ? Stream.concat(LIMITS.stream(), LOCAL_LIMITS.stream()).toList() : LIMITS;
        StringBuilder limits = new StringBuilder();
        Map<ConfigResource, List<ConfigValue>> values =
                Futures.await(admin.configs().describe(List.of(ConfigResource.topic(topic)), Set.copyOf(keys)));
        for (String key : keys) {
            for (ConfigValue value : values.getOrDefault(ConfigResource.topic(topic), List.of())) {
                if (value.name().equals(key) && value.value() != null) {
                    String readable = Quantity.ofSetting(key, value.value());
                    limits.append(", ").append(key).append('=').append(value.value());
                    limits.append(readable.isEmpty() ? "" : " (" + readable + ")");
                }
            }
        }
        return limits.toString();
    }

    private static @Nullable Long orNull(long value) {
        return value < 0 ? null : value;
    }

    private static String time(long ms) {
        return Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String explain(SegmentDescription segment) {
        return switch (segment.reason()) {
            case "BELOW_START" -> "goes with the next round: its records were deleted (log start offset)";
            case "TOO_OLD" -> "goes with the next round: older than retention.ms since " + time(segment.dueMs());
            case "TOO_LARGE" -> "goes with the next round: the partition is larger than retention.bytes";
            case "BEHIND_OLDER" -> "kept: an older segment is, and the oldest goes first" + until(segment);
            case "NOT_REPLICATED" -> "kept: some in-sync replica does not have all of it yet";
            case "WITHIN_LIMITS" -> "kept" + until(segment) + futureTimestamp(segment);
            case "NO_LIMITS" -> "kept: the topic has no limits, or its cleanup.policy does not delete";
            case "EMPTY" -> "kept: it is the active segment, and empty";
            case "BUCKET_UNREAD" -> "unknown: the leader cannot read the bucket";
            default -> segment.reason();
        };
    }

    private static String until(SegmentDescription segment) {
        return until(segment.dueMs(), segment.bytesUntilDue());
    }

    private static String until(long dueMs, long bytesUntilDue) {
        String age = dueMs < 0 ? "" : " until " + time(dueMs);
        String size = bytesUntilDue < 0 ? "" : " until the partition has grown by " + Quantity.bytes(bytesUntilDue);
        return age + (age.isEmpty() || size.isEmpty() ? "" : ", or") + size;
    }

    private static String futureTimestamp(SegmentDescription segment) {
        return segment.newestMs() > segment.ageStartMs() && segment.dueMs() >= 0
                ? "; its newest timestamp lies in the future, so its age counts from the last append at "
                        + time(segment.ageStartMs())
                : "";
    }
}
