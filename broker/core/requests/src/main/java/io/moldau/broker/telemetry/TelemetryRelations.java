package io.moldau.broker.telemetry;

import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.broker.telemetry.ClientMetrics.Push;
import io.moldau.protocol.relations.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The relation over the metrics that clients have pushed to this broker. Any thread. */
public record TelemetryRelations(int brokerId, ClientMetrics metrics) {

    private record Item(Push push, Series series) {
        Client client() {
            return push.client();
        }
    }

    /** Like the connections, the relation shows who else is there, so only administrators see it. */
    public List<Source<?>> sources() {
        return List.of(Source.derived(
                        view(),
                        Scope.EACH_BROKER,
                        () -> CompletableFuture.completedFuture(metrics.latest()),
                        pushes -> pushes.stream()
                                .flatMap(push -> push.series().stream().map(series -> new Item(push, series))))
                .requiring(Permission.ALTER_CLUSTER));
    }

    private View<Item> view() {
        return View.<Item>named("client_metrics", "The latest value of a metric that a client has pushed (KIP-714)")
                .integer("broker", "The broker that received it", row -> brokerId)
                .text(
                        "client_instance_id",
                        "The id that a broker gave this run of the client",
                        row -> row.client().id())
                .text("client_id", "Its client.id", row -> row.client().clientId())
                .text("principal", "Who the client is", row -> row.client().principal())
                .text("host", "Its address", row -> row.client().attribute("client_source_address"))
                .text(
                        "software",
                        "The name of its library, or unknown",
                        row -> row.client().software().name())
                .text(
                        "software_version",
                        "The version of that library, or unknown",
                        row -> row.client().software().version())
                .text("metric", "The name of the metric", row -> row.series().metric())
                .text("labels", "Its labels, as name=\"value\" with commas between them", row -> labels(row.series()))
                .text(
                        "group_id",
                        "The label group_id, or null",
                        row -> row.series().labels().get("group_id"))
                .text(
                        "topic",
                        "The label topic, or null",
                        row -> row.series().labels().get("topic"))
                .bool(
                        "is_counter",
                        "Whether it only grows while the client runs",
                        row -> row.series().isCounter())
                .real(
                        "value",
                        "The value; null if it is no finite number",
                        row -> Double.isFinite(row.series().value())
                                ? row.series().value()
                                : null)
                .timestamp(
                        "pushed_at",
                        "When the broker received it",
                        row -> row.push().atMs());
    }

    private static String labels(Series series) {
        return series.labels().entrySet().stream()
                .map(label -> label.getKey() + "=\""
                        + label.getValue().replace("\\", "\\\\").replace("\"", "\\\"") + '"')
                .collect(Collectors.joining(","));
    }
}
