package io.moldau.report.action;

import io.moldau.admin.ConfigResource;
import io.moldau.config.Units;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.JobId;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.Pause;
import io.moldau.report.RefusalException;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordWriter;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The actions by name, with the arguments of each. Any thread. */
public final class Actions {

    /**
     * What actions need besides an admin client.
     *
     * @param writers opens a producer with the same rights
     * @param progress receives the lines that a command prints on its error stream
     */
    public record Means(Supplier<RecordWriter> writers, PrintStream progress, InstantSource clock, Pause pause) {}

    private record Kind(String name, BiFunction<Arguments, Means, Action> create, List<String> arguments) {}

    private static final List<Kind> KINDS = List.of(
            new Kind(
                    "create-topic",
                    (given, means) -> createTopic(given),
                    List.of("topic", "partitions", "replication_factor", "configs")),
            new Kind("configure-topic", (given, means) -> configureTopic(given), List.of("topic", "set", "delete")),
            new Kind("produce", Actions::produce, List.of("topic", "partition", "key", "value", "headers")),
            new Kind("reset-group", Actions::resetGroup, List.of("group", "to", "topic", "partitions", "previewed")),
            new Kind("elect-leaders", (given, means) -> electLeaders(given), List.of("topic", "unclean", "previewed")),
            new Kind("drain-broker", Actions::drainBroker, List.of("broker", "throttle")),
            new Kind("cancel-job", Actions::cancelJob, List.of("job")));

    private Actions() {}

    /** One row for each action. */
    public static Listing list() {
        Listing listing = new Listing("action", "arguments");
        KINDS.forEach(kind -> listing.row(kind.name(), kind.arguments()));
        return listing;
    }

    /**
     * Reads an action. A time without a zone is in UTC.
     *
     * @param arguments a JSON object as {@link io.moldau.report.Json#read} gives it
     * @return empty if there is no action of this name
     * @throws RefusalException if an argument is unknown, missing or invalid; the message names it
     */
    public static Optional<Action> parse(String name, Map<?, ?> arguments, Means means) {
        return KINDS.stream()
                .filter(kind -> kind.name().equals(name))
                .findFirst()
                .map(kind -> kind.create().apply(new Arguments("", arguments, kind.arguments()), means));
    }

    private static Action createTopic(Arguments given) {
        return new TopicCreation(
                given.name("topic"),
                Objects.requireNonNullElse(
                        given.optionalNumber("partitions", 1, Integer.MAX_VALUE), TopicCreation.DEFAULT),
                Objects.requireNonNullElse(
                                given.optionalNumber("replication_factor", 1, Short.MAX_VALUE), TopicCreation.DEFAULT)
                        .shortValue(),
                given.settings("configs"));
    }

    private static Action configureTopic(Arguments given) {
        ConfigChange change = new ConfigChange(
                ConfigResource.topic(given.name("topic")),
                given.settings("set"),
                new LinkedHashSet<>(given.texts("delete")));
        if (change.isEmpty()) {
            throw given.invalid("set", "or delete must name a key");
        }
        return change;
    }

    private static Action produce(Arguments given, Means means) {
        String topic = given.name("topic");
        if (!given.isNamed("value")) {
            throw given.invalid("value", "is missing; null writes a tombstone");
        }
        List<Header> headers = new ArrayList<>();
        for (Arguments header : given.objects("headers", "key", "value")) {
            String key = header.required("key", header.optionalText("key"));
            if (key.contains("=")) {
                throw header.invalid("key", "must not hold =, which ends the name of a header in a command");
            }
            headers.add(new Header(
                    key, header.required("value", header.optionalText("value")).getBytes(StandardCharsets.UTF_8)));
        }
        return new RecordProduction(
                RecordProduction.record(
                        topic,
                        given.optionalNumber("partition", 0, Integer.MAX_VALUE),
                        given.optionalText("key"),
                        given.optionalText("value"),
                        headers),
                means.writers());
    }

    private static Action resetGroup(Arguments given, Means means) {
        String group = given.name("group");
        String to = given.required("to", given.optionalTextOrNumber("to"));
        String topic = given.optionalName("topic");
        List<Integer> partitions = given.numbers("partitions");
        if (topic == null && !partitions.isEmpty()) {
            throw given.invalid("partitions", "needs the argument topic");
        }
        ResetTarget target;
        try {
            target = ResetTarget.parse(to, means.clock().instant(), ZoneOffset.UTC);
        } catch (RefusalException e) {
            throw given.invalid("to", "is invalid: " + e.getMessage());
        }
        // The command may run later, and in another zone.
        String fixed = target instanceof ResetTarget.AtTime at ? at.time().toString() : to;
        Map<TopicPartition, Long> previewed = new TreeMap<>();
        previewed(given, "topic", "partition", "offset")
                .forEach(row -> previewed.put(partitionOf(row), row.offset("offset")));
        return new ResetAction(group, choices(given, topic, partitions), target, fixed, previewed);
    }

    private static Action electLeaders(Arguments given) {
        List<String> asked = choices(given, given.optionalName("topic"), List.of());
        List<String> previewed = PartitionChoice.texts(previewed(given, "topic", "partition").stream()
                .map(Actions::partitionOf)
                .toList());
        return new LeaderElection(previewed.isEmpty() ? asked : previewed, given.flag("unclean"));
    }

    /** The rows of a preview, to which a confirmation keeps; empty without the argument. */
    private static List<Arguments> previewed(Arguments given, String... fields) {
        List<Arguments> rows = given.objects("previewed", fields);
        if (rows.isEmpty() && given.isNamed("previewed")) {
            throw given.invalid("previewed", "must name a partition");
        }
        return rows;
    }

    private static TopicPartition partitionOf(Arguments row) {
        return new TopicPartition(
                row.name("topic"), row.required("partition", row.optionalNumber("partition", 0, Integer.MAX_VALUE)));
    }

    private static List<String> choices(Arguments given, @Nullable String topic, List<Integer> partitions) {
        if (topic != null && topic.contains(":")) {
            throw given.invalid("topic", "must be the name of a topic, which has no colon");
        }
        return topic == null ? List.of() : List.of(new PartitionChoice(topic, partitions).text());
    }

    private static Action drainBroker(Arguments given, Means means) {
        int broker = given.required("broker", given.optionalNumber("broker", 0, Integer.MAX_VALUE));
        String throttle = given.optionalTextOrNumber("throttle");
        Long rate = throttle == null
                ? null
                : Units.bytesPerSecond(throttle)
                        .filter(bytes -> bytes > 0)
                        .orElseThrow(() -> given.invalid("throttle", "must be bytes per second, such as 50M"));
        return new DrainAction(broker, rate, means);
    }

    private static Action cancelJob(Arguments given, Means means) {
        String job = given.name("job");
        try {
            return new JobCancellation(JobId.parse(job), means.progress());
        } catch (RefusalException e) {
            throw given.invalid("job", "is invalid: " + e.getMessage());
        }
    }
}
