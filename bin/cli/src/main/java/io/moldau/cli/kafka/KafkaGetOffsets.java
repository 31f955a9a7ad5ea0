package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-get-offsets}. */
@Command(
        description =
                "Prints an offset of each partition, as topic:partition:offset, with the options of Kafka's tool.")
public final class KafkaGetOffsets extends KafkaCommand {

    /** The special timestamps of ListOffsets. */
    private static final Map<String, Long> TIMES =
            Map.of("latest", -1L, "earliest", -2L, "max-timestamp", -3L, "earliest-local", -4L, "latest-tiered", -5L);

    /** {@code TOPIC:PARTITION}, {@code TOPIC:FROM-TO} (TO is exclusive), or either part alone. */
    private static final Pattern PARTITION_FILTER = Pattern.compile("([^:]*)(?::(\\d*)(-(\\d*))?)?");

    @Option(names = "--topic", paramLabel = "<pattern>", description = "Only topics that match")
    private @Nullable String topic;

    @Option(names = "--partitions", paramLabel = "<n>", split = ",", description = "Only these partitions")
    private List<Integer> partitions = List.of();

    @Option(
            names = "--topic-partitions",
            paramLabel = "<topic:partition>",
            split = ",",
            description = "Only these; a topic is a pattern, and 2-4 are the partitions 2 and 3")
    private List<String> topicPartitions = List.of();

    @Option(
            names = "--time",
            paramLabel = "<time>",
            description = "latest (-1, the default), earliest (-2), max-timestamp (-3), earliest-local (-4),"
                    + " latest-tiered (-5), or milliseconds: the first record from then on")
    private String time = "latest";

    @Option(names = "--exclude-internal-topics", description = "Leave out internal topics")
    private boolean excludeInternal;

    /** A command that writes to {@code console}. */
    public KafkaGetOffsets(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        long timestampMs = timestampMs();
        List<TopicPartition> wanted = Futures.await(admin.topics()).stream()
                .filter(each -> !(excludeInternal && each.internal()))
                .flatMap(each -> each.partitions().stream()
                        .map(partition -> new TopicPartition(each.name(), partition.partition())))
                .filter(this::isWanted)
                .toList();
        if (wanted.isEmpty()) {
            throw new Failure("Could not match any topic-partitions with the specified filters");
        }
        new TreeMap<>(Futures.await(admin.logs().offsetsAt(wanted, timestampMs)))
                .forEach((partition, offset) ->
                        console.out().println(partition.topic() + ":" + partition.partition() + ":" + offset));
        return 0;
    }

    private long timestampMs() {
        Long named = TIMES.get(time);
        try {
            return named == null ? Long.parseLong(time) : named;
        } catch (NumberFormatException e) {
            throw new Failure("Malformed time argument " + time + ": it is latest, earliest, max-timestamp,"
                    + " earliest-local, latest-tiered, or a number of milliseconds");
        }
    }

    private boolean isWanted(TopicPartition partition) {
        return (topic == null
                        || KafkaTopics.pattern(topic).matcher(partition.topic()).matches())
                && (partitions.isEmpty() || partitions.contains(partition.partition()))
                && (topicPartitions.isEmpty() || topicPartitions.stream().anyMatch(text -> isWanted(partition, text)));
    }

    private static boolean isWanted(TopicPartition partition, String text) {
        Matcher parts = PARTITION_FILTER.matcher(text);
        if (!parts.matches()) {
            throw new Failure("Invalid rule '" + text + "': it is not <topic>:<partition> or <topic>:<from>-<to>");
        }
        String name = parts.group(1);
        int number = partition.partition();
        boolean isRange = parts.group(3) != null;
        int from = number(parts.group(2), 0);
        int to =
                isRange ? number(parts.group(4), Integer.MAX_VALUE) : number(parts.group(2), Integer.MAX_VALUE - 1) + 1;
        return (name.isEmpty()
                        || KafkaTopics.pattern(name).matcher(partition.topic()).matches())
                && number >= from
                && number < to;
    }

    private static int number(@Nullable String text, int otherwise) {
        return text == null || text.isEmpty() ? otherwise : Integer.parseInt(text);
    }
}
