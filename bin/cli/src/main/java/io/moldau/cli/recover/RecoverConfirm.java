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
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import io.moldau.report.TopicFinder;
import io.moldau.report.Untrusted;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau recover confirm}. */
@Command(
        description = {
            "Confirms the settings of topics after a recovery, which turns their retention and compaction",
            "on again. Without topics it lists all that are unconfirmed.",
            "With a bucket, topics get back the lost settings that remove no records.",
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

    @Option(
            names = "--ignore-bucket",
            description = "Take no lost settings from the bucket, which need not answer then")
    private boolean ignoreBucket;

    private final InstantSource clock;

    /** Why no topic is confirmed, each with its remedy. */
    private final List<String> obstacles = new ArrayList<>();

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
                        Set.of()));
        List<TopicDescription> unconfirmed = new ArrayList<>();
        for (TopicDescription topic : topics) {
            if (valuesOf(topic, described).stream()
                    .anyMatch(value ->
                            value.name().equals(TopicConfig.UNCONFIRMED) && Boolean.parseBoolean(value.value()))) {
                unconfirmed.add(topic);
            } else if (!names.isEmpty()) {
                console.out().println("Topic " + topic.name() + " is confirmed already.");
            }
        }
        Map<String, SavedSettings> saved = preview(admin, unconfirmed, described, console);
        if (unconfirmed.isEmpty()) {
            console.out().println("There is nothing to confirm.");
        } else if (execute && !obstacles.isEmpty()) {
            throw new Failure("nothing is confirmed: " + String.join("; ", obstacles));
        } else if (execute) {
            saved.forEach((topic, settings) -> {
                Futures.await(admin.configs()
                        .alter(ConfigResource.topic(topic), settings.taken(), Set.of(TopicConfig.UNCONFIRMED)));
                console.out().println("Confirmed topic " + topic + ".");
            });
        } else {
            obstacles.forEach(obstacle -> console.warn("--execute refuses: " + obstacle));
            console.out()
                    .println("This is a dry run. Correct the settings with moldau topic alter, then "
                            + (names.isEmpty() && !all ? "name the topics or give --all, and " : "")
                            + "add --execute.");
        }
    }

    private static List<ConfigValue> valuesOf(
            TopicDescription topic, Map<ConfigResource, List<ConfigValue>> described) {
        return described.getOrDefault(ConfigResource.topic(topic.name()), List.of());
    }

    /** Prints the topics as they are once confirmed, and returns what the bucket adds to each. */
    private Map<String, SavedSettings> preview(
            Admin admin,
            List<TopicDescription> topics,
            Map<ConfigResource, List<ConfigValue>> described,
            Console console) {
        Map<Uuid, Map<String, String>> inBucket = Map.of();
        try {
            inBucket = ignoreBucket ? Map.of() : SavedSettings.read(admin, topics);
        } catch (ApiException e) {
            obstacles.add("the bucket has the topics' former settings, and cannot be read (" + e.getMessage()
                    + "). Repeat this when it answers, or add --ignore-bucket");
        }
        boolean isKnown = obstacles.isEmpty();
        Listing listing = new Listing("topic", POLICY, MAX_AGE, MAX_BYTES, MIN_ISR, "once_confirmed");
        Map<String, SavedSettings> byTopic = new TreeMap<>();
        for (TopicDescription topic : topics) {
            List<ConfigValue> values = valuesOf(topic, described);
            SavedSettings saved = SavedSettings.of(values, inBucket.getOrDefault(topic.id(), Map.of()));
            byTopic.put(topic.name(), saved);
            Map<String, String> settings = new HashMap<>();
            // Only the topic's own "false" is an order to end its tiering.
            values.stream()
                    .filter(value -> value.isSetByTopic() || !value.name().equals(TopicTiering.ENABLE))
                    .forEach(value -> settings.put(value.name(), String.valueOf(value.value())));
            settings.putAll(saved.taken());
            listing.row(
                    topic.name(),
                    settings.get(POLICY),
                    readable(MAX_AGE, settings),
                    readable(MAX_BYTES, settings),
                    settings.get(MIN_ISR),
                    isKnown ? effect(admin, topic, settings) : "UNKNOWN: the bucket cannot be read");
        }
        listing.print(Format.TEXT, console.out());
        byTopic.forEach((topic, saved) ->
                saved.explain(topic).forEach(line -> console.out().println(Untrusted.visible(line))));
        return byTopic;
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
        boolean hasLimits = policy.contains("delete") && (maxAgeMs >= 0 || maxBytes >= 0);
        boolean isTiered = TopicTiering.isOn(TopicTiering.ENABLE, settings);
        Map<TopicPartition, List<SegmentDescription>> logs;
        try {
            logs = hasLimits || !isTiered ? segments(admin, topic) : Map.of();
        } catch (ApiException e) {
            obstacles.add("a leader of " + topic.name() + " does not answer (" + e.getMessage()
                    + "). See moldau cluster health");
            return "UNKNOWN: a leader does not answer";
        }
        boolean dropsBucket = !isTiered && TopicTiering.isOn(TopicTiering.DELETE_ON_DISABLE, settings);
        if ((hasLimits || dropsBucket) && logs.size() < topic.partitions().size()) {
            obstacles.add(topic.name() + " has partitions without a leader, so what it deletes is unknown."
                    + " Repeat this when they have one, or first set "
                    + (hasLimits ? MAX_AGE + "=-1 and " + MAX_BYTES + "=-1" : TopicTiering.DELETE_ON_DISABLE + "=false")
                    + " with moldau topic alter");
            if (!hasLimits) {
                effects.add("UNKNOWN: partitions without a leader are not counted");
            }
        }
        if (hasLimits) {
            effects.add(retention(topic, logs, maxAgeMs, maxBytes));
        }
        long remote = logs.values().stream()
                .flatMap(List::stream)
                .filter(segment ->
                        segment.local() != null && segment.local().reason().equals("REMOTE_ONLY"))
                .mapToLong(segment -> segment.endOffset() - segment.baseOffset())
                .sum();
        if (!isTiered && remote > 0) {
            effects.add(endOfTiering(topic.name(), settings, remote));
        }
        if (policy.contains("compact")) {
            effects.add("compaction deletes all but the last record of each key");
        }
        return effects.isEmpty() ? "nothing is deleted" : String.join("; ", effects);
    }

    private static Map<TopicPartition, List<SegmentDescription>> segments(Admin admin, TopicDescription topic) {
        return Futures.await(admin.logs()
                .segments(topic.partitions().stream()
                        .filter(partition -> !partition.isOffline())
                        .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                        .toList()));
    }

    private String endOfTiering(String topic, Map<String, String> settings, long offsets) {
        if (!settings.containsKey(TopicTiering.ENABLE)) {
            obstacles.add(topic + " has records in the bucket, and has lost " + TopicTiering.ENABLE
                    + ". Set it to true or false with moldau topic alter");
        }
        return TopicTiering.isOn(TopicTiering.DELETE_ON_DISABLE, settings)
                ? "the end of tiering DELETES " + offsets + " offsets that only the bucket has"
                : "tiering ends: " + offsets + " offsets return to the disks, and the bucket is emptied";
    }

    /** The brokers explain an unconfirmed topic as one without limits, so this applies the limits to its segments. */
    private String retention(
            TopicDescription topic, Map<TopicPartition, List<SegmentDescription>> logs, long maxAgeMs, long maxBytes) {
        long unreadOffsets = logs.values().stream()
                .flatMap(List::stream)
                .filter(SegmentDescription::isUnread)
                .mapToLong(segment -> segment.endOffset() - segment.baseOffset())
                .sum();
        if (unreadOffsets > 0) {
            obstacles.add("the brokers cannot read the bucket, so what retention deletes of " + topic.name()
                    + " is unknown. Repeat this when the bucket answers, or first set " + MAX_AGE + "=-1 and "
                    + MAX_BYTES + "=-1 with moldau topic alter");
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
                // A repair may fill the place of a lost file with records of any age.
                boolean isMissing = segment.bytes() == 0 && segment.endOffset() > segment.baseOffset();
                boolean isOld = maxAgeMs >= 0 && (isMissing || clock.millis() - segment.ageStartMs() > maxAgeMs);
                if (!isOld && !(maxBytes >= 0 && left >= maxBytes)) {
                    break;
                }
                offsets += segment.endOffset() - segment.baseOffset();
                bytes += segment.bytes();
            }
        }
        int unknown = topic.partitions().size() - logs.size();
        if (offsets == 0 && unknown > 0) {
            return "UNKNOWN: " + unknown + " partitions without a leader are not counted";
        }
        return (offsets == 0
                        ? "retention deletes nothing yet"
                        : "retention DELETES %d offsets at once, %s of %s"
                                .formatted(offsets, Quantity.bytes(bytes), Quantity.bytes(totalBytes)))
                + (unknown == 0 ? "" : ", but " + unknown + " partitions without a leader are not counted");
    }
}
