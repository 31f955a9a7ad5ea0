package io.moldau.cli.recover;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.SegmentDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import io.moldau.report.TopicFinder;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau recover confirm}. */
@Command(
        description = {
            "Confirms the settings of topics after a recovery, which turns their retention and compaction",
            "on again. Without topics it lists all that are unconfirmed.",
            "Only shows what would then be deleted, unless --execute is given."
        })
public final class RecoverConfirm extends AdminCommand {

    private static final String POLICY = "cleanup.policy";
    private static final String MAX_AGE = "retention.ms";
    private static final String MAX_BYTES = "retention.bytes";
    private static final String MIN_ISR = "min.insync.replicas";

    @Parameters(paramLabel = "<topic>", description = "Topics whose settings you have checked")
    private List<String> names = new ArrayList<>();

    @Option(names = "--all", description = "Every unconfirmed topic")
    private boolean all;

    @Option(names = "--execute", description = "Confirm them")
    private boolean execute;

    private final InstantSource clock;

    /** The topics with limits whose leaders cannot read the bucket. */
    private final Set<String> unread = new TreeSet<>();

    /** A command that writes to {@code console}. */
    public RecoverConfirm(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (all ? !names.isEmpty() : execute && names.isEmpty()) {
            throw new Failure("either name the topics to confirm, or give --all");
        }
        List<TopicDescription> topics = names.isEmpty()
                ? Futures.await(admin.topics())
                : names.stream()
                        .distinct()
                        .map(name -> TopicFinder.find(admin, name))
                        .toList();
        Map<ConfigResource, List<ConfigValue>> described = Futures.await(admin.configs()
                .describe(
                        topics.stream()
                                .map(topic -> ConfigResource.topic(topic.name()))
                                .toList(),
                        Set.of(TopicConfig.UNCONFIRMED, POLICY, MAX_AGE, MAX_BYTES, MIN_ISR)));
        Listing listing = new Listing("topic", POLICY, MAX_AGE, MAX_BYTES, MIN_ISR, "once_confirmed");
        List<String> unconfirmed = new ArrayList<>();
        for (TopicDescription topic : topics) {
            Map<String, String> settings = new HashMap<>();
            described
                    .getOrDefault(ConfigResource.topic(topic.name()), List.of())
                    .forEach(value -> settings.put(value.name(), String.valueOf(value.value())));
            if (Boolean.parseBoolean(settings.get(TopicConfig.UNCONFIRMED))) {
                unconfirmed.add(topic.name());
                listing.row(
                        topic.name(),
                        settings.get(POLICY),
                        readable(MAX_AGE, settings),
                        readable(MAX_BYTES, settings),
                        settings.get(MIN_ISR),
                        effect(admin, topic, settings));
            } else if (!names.isEmpty()) {
                console.out().println("Topic " + topic.name() + " is confirmed already.");
            }
        }
        listing.print(Format.TEXT, console.out());
        if (unconfirmed.isEmpty()) {
            console.out().println("There is nothing to confirm.");
        } else if (execute && !unread.isEmpty()) {
            throw new Failure("nothing is confirmed: the brokers cannot read the bucket, so what retention deletes of "
                    + String.join(", ", unread) + " is unknown. Repeat this when the bucket answers, or first set "
                    + MAX_AGE + "=-1 and " + MAX_BYTES + "=-1 with moldau topic alter");
        } else if (execute) {
            for (String topic : unconfirmed) {
                Futures.await(
                        admin.configs().alter(ConfigResource.topic(topic), Map.of(), Set.of(TopicConfig.UNCONFIRMED)));
                console.out().println("Confirmed topic " + topic + ".");
            }
        } else {
            console.out()
                    .println("This is a dry run. Correct the settings with moldau topic alter, then "
                            + (names.isEmpty() && !all ? "name the topics or give --all, and " : "")
                            + "add --execute.");
        }
    }

    private static String readable(String key, Map<String, String> settings) {
        String value = settings.getOrDefault(key, "-1");
        String meaning = Quantity.ofSetting(key, value);
        return meaning.isEmpty() ? value : value + " (" + meaning + ")";
    }

    private String effect(Admin admin, TopicDescription topic, Map<String, String> settings) {
        String policy = settings.getOrDefault(POLICY, "");
        long maxAgeMs = Long.parseLong(settings.getOrDefault(MAX_AGE, "-1"));
        long maxBytes = Long.parseLong(settings.getOrDefault(MAX_BYTES, "-1"));
        List<String> effects = new ArrayList<>();
        if (policy.contains("delete") && (maxAgeMs >= 0 || maxBytes >= 0)) {
            effects.add(retention(admin, topic, maxAgeMs, maxBytes));
        }
        if (policy.contains("compact")) {
            effects.add("compaction deletes all but the last record of each key");
        }
        return effects.isEmpty() ? "nothing is deleted" : String.join("; ", effects);
    }

    /** The brokers explain an unconfirmed topic as one without limits, so this applies the limits to its segments. */
    private String retention(Admin admin, TopicDescription topic, long maxAgeMs, long maxBytes) {
        List<TopicPartition> led = topic.partitions().stream()
                .filter(partition -> !partition.isOffline())
                .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                .toList();
        Map<TopicPartition, List<SegmentDescription>> logs =
                Futures.await(admin.logs().segments(led));
        long unreadOffsets = logs.values().stream()
                .flatMap(List::stream)
                .filter(SegmentDescription::isUnread)
                .mapToLong(segment -> segment.endOffset() - segment.baseOffset())
                .sum();
        if (unreadOffsets > 0) {
            unread.add(topic.name());
            return "UNKNOWN: retention may delete " + unreadOffsets + " offsets in a bucket that cannot be read";
        }
        long offsets = 0;
        long bytes = 0;
        long totalBytes = 0;
        for (List<SegmentDescription> segments : logs.values()) {
            long left = segments.stream().mapToLong(SegmentDescription::bytes).sum();
            totalBytes += left;
            for (SegmentDescription segment : segments) {
                left -= segment.bytes();
                boolean isOld = maxAgeMs >= 0 && clock.millis() - segment.ageStartMs() > maxAgeMs;
                if (!isOld && !(maxBytes >= 0 && left >= maxBytes)) {
                    break;
                }
                offsets += segment.endOffset() - segment.baseOffset();
                bytes += segment.bytes();
            }
        }
        int unknown = topic.partitions().size() - logs.size();
        if (bytes == 0 && unknown > 0) {
            return "UNKNOWN: " + unknown + " partitions without a leader are not counted";
        }
        return (bytes == 0
                        ? "retention deletes nothing yet"
                        : "retention DELETES %d offsets at once, %s of %s"
                                .formatted(offsets, Quantity.bytes(bytes), Quantity.bytes(totalBytes)))
                + (unknown == 0 ? "" : ", but " + unknown + " partitions without a leader are not counted");
    }
}
