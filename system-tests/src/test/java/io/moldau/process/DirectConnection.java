package io.moldau.process;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/** One connection of kafka-clients to one broker. A whole client would choose the broker, reconnect and retry. */
public final class DirectConnection implements AutoCloseable {
    private final Metrics metrics = new Metrics();
    private final NetworkClient client;
    private final Node broker;

    /** Connects to the only address of {@code bootstrap.servers}, and authenticates; throws if the broker refuses. */
    public DirectConnection(Map<String, Object> settings) throws IOException {
        Map<String, Object> patient = new HashMap<>(settings);
        patient.put("socket.connection.setup.timeout.ms", Limits.HANG_MS);
        patient.put("socket.connection.setup.timeout.max.ms", Limits.HANG_MS);
        String[] address = String.valueOf(settings.get("bootstrap.servers")).split(":", 2);
        broker = new Node(0, address[0], Integer.parseInt(address[1]));
        client = ClientUtils.createNetworkClient(
                new AdminClientConfig(patient),
                "direct",
                metrics,
                "direct",
                new LogContext(),
                new ApiVersions(),
                Time.SYSTEM,
                1,
                Limits.HANG_MS,
                new ManualMetadataUpdater(),
                new DefaultHostResolver());
        try {
            if (!NetworkClientUtils.awaitReady(client, broker, Time.SYSTEM, Limits.HANG_MS)) {
                throw new IOException("no connection to " + broker);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Sends a request and waits for its response; throws if the connection closes. */
    public AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException {
        return NetworkClientUtils.sendAndReceive(
                        client,
                        client.newClientRequest(broker.idString(), request, Time.SYSTEM.milliseconds(), true),
                        Time.SYSTEM)
                .responseBody();
    }

    /** Whether the broker lets this principal describe a topic, which need not exist. */
    public boolean mayDescribe(String topic) throws IOException {
        return !send(new MetadataRequest.Builder(List.of(topic), false))
                .errorCounts()
                .containsKey(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
