package io.moldau.compat.old;

import static org.awaitility.Awaitility.await;

import io.moldau.process.Limits;
import io.moldau.process.NativeCommand;
import io.moldau.process.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Debian's Burrow, which finds the lag of groups by reading {@code __consumer_offsets} with Sarama. */
final class Burrow {
    private static final Pattern FACT =
            Pattern.compile("\"(topic|partition|offset|current-lag)\":[^,}]+|\"offsets\":\\[\\d+]");

    private Burrow() {}

    /**
     * Commits two offsets while Burrow runs, and returns what it reports.
     *
     * @param version its {@code kafka-version}, or empty for the default
     */
    static List<String> transcript(String version, Admin admin, String bootstrap, String zooKeeper, Path directory)
            throws Exception {
        Driver.requireGo();
        String group = "burrow" + version;
        // Burrow does not start without __consumer_offsets, which the first commit creates.
        commit(admin, "first", 0);
        int port = Ports.free();
        Files.writeString(Files.createDirectories(directory).resolve("burrow.toml"), """
                [general]
                pidfile="%1$s/burrow.pid"
                [zookeeper]
                servers=["%2$s"]
                timeout=60
                [client-profile.own]
                client-id="burrow"
                %3$s
                [cluster.local]
                class-name="kafka"
                servers=["%4$s"]
                client-profile="own"
                [consumer.local]
                class-name="kafka"
                cluster="local"
                servers=["%4$s"]
                client-profile="own"
                [httpserver.default]
                address="127.0.0.1:%5$d"
                """.formatted(
                directory, zooKeeper, version.isEmpty() ? "" : "kafka-version=\"" + version + "\"", bootstrap, port));
        Process burrow = NativeCommand.start(
                Map.of(), directory.resolve("burrow.out"), "Burrow", "-config-dir", directory.toString());
        try {
            String cluster = "http://127.0.0.1:" + port + "/v3/kafka/local/";
            List<String> transcript = new ArrayList<>();
            transcript.add(awaitFacts(burrow, cluster + "topic/" + Topics.CODECS, "\"offsets\""));
            for (int offset : List.of(3, 11)) {
                commit(admin, group, offset);
                transcript.add(awaitFacts(burrow, cluster + "consumer/" + group, "\"offset\":" + offset));
            }
            return transcript;
        } finally {
            burrow.destroyForcibly().waitFor();
        }
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        var offsets = Map.of(new TopicPartition(Topics.CODECS, 0), new OffsetAndMetadata(offset));
        admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static String awaitFacts(Process burrow, String url, String wanted) {
        return await(url)
                .atMost(Limits.HANG)
                .failFast("Burrow has ended: see burrow.out", () -> !burrow.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> facts(url), facts -> facts.contains(wanted));
    }

    private static String facts(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            String json = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return String.join(
                    " ", FACT.matcher(json).results().map(MatchResult::group).toList());
        }
    }
}
