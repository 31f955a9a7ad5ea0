package io.moldau.compat.old;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** What one old client does with a broker whose {@link Topics} are filled, and what a current client sees afterwards. */
final class Session {
    /** The suffix of a topic that only the client's request creates. */
    static final String ABSENT = "absent";

    private static final long YEAR_2100_MS = 4_102_444_800_000L;
    private static final long DAY_MS = 86_400_000;
    private static final Pattern TIME = Pattern.compile("(?<=@)\\d{13}\\b");
    private static final Pattern LONG_TEXT = Pattern.compile("\\d{100,}");

    private final OldClient client;
    private final Admin admin;
    private final String bootstrap;
    private final Topics topics;

    Session(OldClient client, Admin admin, String bootstrap) {
        this.client = client;
        this.admin = admin;
        this.bootstrap = bootstrap;
        this.topics = new Topics(admin, bootstrap);
    }

    /** Runs the session with its files in a directory, and returns the lines of its transcript. */
    List<String> run(Path directory) throws Exception {
        topics.create(Map.of(
                own("codecs"), Map.of(),
                own("append-time"), Map.of("message.timestamp.type", "LogAppendTime"),
                own("zstd"), Map.of("compression.type", "zstd"),
                own("uncompressed"), Map.of("compression.type", "uncompressed")));
        var shared = new TopicPartition(Topics.CODECS, 0);
        admin.alterConsumerGroupOffsets(client.name(), Map.of(shared, new OffsetAndMetadata(2)))
                .all()
                .get();

        List<String> steps = steps();
        Path file = Files.write(Files.createDirectories(directory).resolve("steps"), steps);
        String output = client.driver().run(file, bootstrap);
        List<String> results =
                output.lines().filter(line -> line.startsWith("=")).toList();
        assertThat(results.size()).as(() -> "results in " + normalize(output)).isEqualTo(steps.size());

        List<String> transcript = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            transcript.add(steps.get(i).replaceAll(" \\S*,\\S*", "") + " " + results.get(i));
        }
        for (String suffix : List.of("codecs", "append-time", "zstd", "uncompressed", ABSENT)) {
            transcript.add(
                    "a current client reads " + own(suffix) + " = " + String.join(" ", topics.read(own(suffix))));
        }
        OffsetAndMetadata committed = admin.listConsumerGroupOffsets(client.name())
                .partitionsToOffsetAndMetadata()
                .get()
                .get(shared);
        transcript.add("a current client finds the group at = " + committed);
        transcript.replaceAll(this::normalize);
        Files.write(directory.resolve("transcript.txt"), transcript);
        return transcript;
    }

    private List<String> steps() {
        List<String> steps = new ArrayList<>();
        for (String codec : client.codecs()) {
            steps.add(write(own("codecs"), codec, Topics.sample(codec)));
        }
        steps.addAll(List.of(
                "write " + own("codecs") + " none future,1," + YEAR_2100_MS,
                write(own("append-time"), "none", List.of("a,1", "b,2")),
                write(own("append-time"), "gzip", List.of("c,3", "d,4")),
                write(own("zstd"), "none", List.of("a,1", "b,2")),
                write(own("uncompressed"), "gzip", List.of("a,1", "b,2")),
                write(own(ABSENT), "none", List.of("a,1")),
                write(Topics.EMPTY, "none", List.of("too-large," + Topics.LONG_VALUE)),
                write(Topics.COMPACTED, "none", List.of("null,without-key")),
                "read " + own("codecs") + " 0 14",
                "read " + own("append-time") + " 0 3",
                "read " + Topics.CODECS + " 0 14",
                "read " + Topics.LZ4 + " 0 4",
                "read " + Topics.CODECS + " 7 11",
                "read " + Topics.APPEND_TIME + " 0 9",
                "read " + Topics.ZSTD_TOPIC + " 0 4",
                "read " + Topics.ZSTD_BATCHES + " 0 4",
                // No read goes on past the batch after a marker: Kafka sends it twice if a fetch begins at the marker.
                "read " + Topics.TRANSACTIONS + " 0 4",
                "read " + Topics.TRANSACTIONS + " 5 10",
                "read " + Topics.TRANSACTIONS + " 10 12",
                "read " + Topics.COMPACTED + " 0 9",
                "read " + Topics.COMPACTED + " 4 9",
                "read " + Topics.NOT_CONVERTED + " 0 4",
                "read " + Topics.LARGE + " 1 2",
                "read " + Topics.EMPTY + " 5 5",
                "offsets " + Topics.CODECS + " " + (Topics.FIRST_MS + 6_500),
                "offsets " + own("codecs") + " " + YEAR_2100_MS,
                "group " + Topics.CODECS + " " + client.name() + " 6",
                "group " + Topics.CODECS + " " + client.name() + " 8"));
        steps.removeIf(step -> client.skipped().stream().anyMatch(step::contains));
        return steps;
    }

    private static String write(String topic, String codec, List<String> records) {
        StringBuilder step = new StringBuilder("write " + topic + " " + codec);
        for (int i = 0; i < records.size(); i++) {
            step.append(' ').append(records.get(i)).append(',').append(Topics.FIRST_MS + 1_000L * i);
        }
        return step.toString();
    }

    private String own(String suffix) {
        return client.name() + "-" + suffix;
    }

    /** Replaces what differs between runs, and shortens what is long. */
    private String normalize(String line) {
        String shortened = LONG_TEXT
                .matcher(line.replace(bootstrap, "BROKER").replace(client.name(), "own"))
                .replaceAll(text -> text.group().length() + "#"
                        + Integer.toHexString(text.group().hashCode()));
        return TIME.matcher(shortened)
                .replaceAll(time -> time(Long.parseLong(time.group())))
                .strip();
    }

    private static String time(long ms) {
        if (Math.abs(ms - System.currentTimeMillis()) < DAY_MS) {
            return "now";
        }
        return Math.abs(ms - Topics.FIRST_MS) < DAY_MS ? "T+" + (ms - Topics.FIRST_MS) : Long.toString(ms);
    }
}
