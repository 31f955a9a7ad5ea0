package io.moldau.http;

import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import io.moldau.report.records.RecordWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;

/** A cluster of three brokers in memory, with the actions of the port on it. */
@NullUnmarked
public final class ActionScene implements RecordWriter {

    public static final Instant NOW = Instant.parse("2026-11-01T10:00:00Z");
    public static final long LARGE = 1_234_567_890_123_456_789L;
    public static final String HOSTILE = "-it's \"$(a)\" `b` \\ * ! \r\n\t\u001b[31m \u202e é 😀 %s\n";

    public final FakeAdmin admin = new FakeAdmin();
    final List<String> written = new ArrayList<>();
    Pause pause = duration -> {};
    final ActionResource resource = resource(true);

    public ActionScene() {
        admin.brokers.add(new BrokerDescription(2, "here", 9093, null));
        admin.brokers.add(new BrokerDescription(3, "here", 9094, null));
        admin.topic("t", 2).topic("-dash", 1).override("t", "flush.ms", "5");
        admin.topics.put(
                "t",
                new TopicDescription(
                        "t",
                        new Uuid(0, 1),
                        false,
                        List.of(
                                new PartitionDescription(0, 2, 7, List.of(1, 2), List.of(1, 2)),
                                new PartitionDescription(1, 2, 7, List.of(2, 1), List.of(1, 2)))));
        long now = NOW.toEpochMilli();
        admin.logs.log("t", 0, LARGE, now - 7_200_000, now - 60_000, now).log("t", 1, 0, now);
        admin.groups.group(HOSTILE).offsets(HOSTILE).put(new TopicPartition("t", 0), LARGE + 3);
        admin.jobs.relations.put("jobs", List.of(Map.of("state", "running", "description", "t", "percent_done", 4)));
    }

    ActionResource resource(boolean isEnabled) {
        return new ActionResource(
                isEnabled,
                properties -> this,
                new LastingActions(properties -> admin, duration -> pause.sleep(duration)),
                InstantSource.fixed(NOW));
    }

    public Map<?, ?> post(String path, Object arguments) throws IOException {
        String body = arguments instanceof String text ? text.replace('\'', '"') : Json.text(arguments);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        resource.get(Query.parse("/api/v1/actions/" + path).with("POST", body).from(new FakeVisitor(admin)))
                .body()
                .writeTo(out);
        return (Map<?, ?>) Json.read(out.toString(StandardCharsets.UTF_8));
    }

    public String state() {
        return List.of(
                        admin.topics,
                        admin.topics.keySet().stream()
                                .map(topic -> admin.configs.of(ConfigResource.topic(topic)))
                                .toList(),
                        Stream.of(1, 2, 3)
                                .map(id -> admin.configs.of(ConfigResource.broker(id)))
                                .toList(),
                        admin.groups.offsets(HOSTILE),
                        admin.partitions.calls,
                        admin.jobs.cancelled,
                        written)
                .toString();
    }

    @Override
    public CompletableFuture<Stored> send(Outgoing record) {
        written.add(record.topic()
                + record.partition()
                + Arrays.toString(record.key())
                + Arrays.toString(record.value())
                + record.headers().stream()
                        .map(header -> header.key() + Arrays.toString(header.value()))
                        .toList());
        return CompletableFuture.completedFuture(new Stored(record.topic(), 0, LARGE));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    public static void awaitLastingActions() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("http-action")) {
                thread.join();
            }
        }
    }
}
