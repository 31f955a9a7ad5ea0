package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@code /brokers/ids/<id>}: a live broker. Written in version 5, read from 1 on.
 *
 * @param jmxPort where the broker's metrics are served, or -1
 * @param lostWrites whether replicas may lack acknowledged records; written until a controller has removed them from
 *     every ISR
 * @param holds tokens for what only one live process can have; empty in the registrations of Kafka and early versions
 * @param hangTimeoutMs the silence after which the broker may count as hung; 0 if it answers no challenge
 * @param bucket the {@link BrokerAbilities#tokenOf token} of the broker's bucket; empty without one
 * @param wasKilled see {@link BrokerRegistration#wasKilled}; written until a controller has handled the registration
 */
public record BrokerNode(
        List<Endpoint> endpoints,
        @Nullable String rack,
        int jmxPort,
        long timestampMs,
        boolean lostWrites,
        List<String> holds,
        int hangTimeoutMs,
        String bucket,
        boolean wasKilled) {

    /** Kafka has no such field and ignores it. */
    private static final String LOST_WRITES = "moldau_lost_writes";

    /** Kafka has no such field and ignores it. */
    private static final String KILLED = "moldau_killed";

    /**
     * False in the registrations of early versions, which could not coordinate transactions. Other registrations lack
     * the field.
     */
    private static final String TRANSACTIONS = "moldau_transactions";

    /**
     * The transaction version that the broker knows (KIP-890). Kafka has no such field in this mode.
     */
    private static final String TRANSACTION_VERSION = "moldau_transaction_version";

    /** Kafka has no such field and ignores it. */
    static final String HOLDS = "moldau_holds";

    /** Kafka has no such field and ignores it. */
    private static final String HANG_TIMEOUT = "moldau_hang_timeout_ms";

    private static final Pattern ENDPOINT = Pattern.compile("^(.*)://\\[?([0-9a-zA-Z\\-%._:]*)\\]?:(-?[0-9]+)$");

    public BrokerNode {
        endpoints = List.copyOf(endpoints);
        holds = List.copyOf(holds);
    }

    /** The registration of a process that names nothing that it holds. */
    public BrokerNode(
            List<Endpoint> endpoints, @Nullable String rack, int jmxPort, long timestampMs, boolean lostWrites) {
        this(endpoints, rack, jmxPort, timestampMs, lostWrites, List.of(), 0, "", false);
    }

    /** The same registration, of a process that holds these. */
    public BrokerNode withHolds(List<String> tokens) {
        return new BrokerNode(
                endpoints, rack, jmxPort, timestampMs, lostWrites, tokens, hangTimeoutMs, bucket, wasKilled);
    }

    /** The same registration, of a broker that may count as hung after this silence. */
    public BrokerNode withHangTimeout(int timeoutMs) {
        return new BrokerNode(endpoints, rack, jmxPort, timestampMs, lostWrites, holds, timeoutMs, bucket, wasKilled);
    }

    /** The same registration, of a broker whose bucket has this token. */
    public BrokerNode withBucket(String token) {
        return new BrokerNode(
                endpoints, rack, jmxPort, timestampMs, lostWrites, holds, hangTimeoutMs, token, wasKilled);
    }

    /** The same registration, of a broker whose last run has ended in this way. */
    public BrokerNode withKilled(boolean killed) {
        return new BrokerNode(endpoints, rack, jmxPort, timestampMs, lostWrites, holds, hangTimeoutMs, bucket, killed);
    }

    /** The registration of a broker that lost no writes. */
    public BrokerNode(List<Endpoint> endpoints, @Nullable String rack, int jmxPort, long timestampMs) {
        this(endpoints, rack, jmxPort, timestampMs, false);
    }

    /** The same registration with other advertised listeners. */
    public BrokerNode withEndpoints(List<Endpoint> advertised) {
        return new BrokerNode(
                advertised, rack, jmxPort, timestampMs, lostWrites, holds, hangTimeoutMs, bucket, wasKilled);
    }

    /** The same registration without what it says of the last run: lost writes, and a kill. */
    public BrokerNode withoutLastRun() {
        return new BrokerNode(endpoints, rack, jmxPort, timestampMs, false, holds, hangTimeoutMs, bucket, false);
    }

    public byte[] encode() {
        ObjectNode root = Json.versioned(5);
        // Tools that know no listeners read host and port, and support plaintext only.
        Optional<Endpoint> plaintext = endpoints.stream()
                .filter(e -> e.security() == SecurityProtocol.PLAINTEXT)
                .findFirst();
        root.put("host", plaintext.map(Endpoint::host).orElse(null));
        root.put("port", plaintext.map(Endpoint::port).orElse(-1));
        ArrayNode urls = root.putArray("endpoints");
        ObjectNode protocols = root.putObject("listener_security_protocol_map");
        for (Endpoint endpoint : endpoints) {
            urls.add(endpoint.toString());
            protocols.put(endpoint.listener(), endpoint.security().name());
        }
        if (rack != null) {
            root.put("rack", rack);
        }
        root.put("jmx_port", jmxPort).put("timestamp", Long.toString(timestampMs));
        // Kafka 3.9 knows no features in this mode, and its controllers refuse brokers with any.
        root.putObject("features");
        BrokerAbilities.addTo(root, bucket);
        if (lostWrites) {
            root.put(LOST_WRITES, true);
        }
        if (wasKilled) {
            root.put(KILLED, true);
        }
        if (!holds.isEmpty()) {
            holds.forEach(root.putArray(HOLDS)::add);
        }
        if (hangTimeoutMs > 0) {
            root.put(HANG_TIMEOUT, hangTimeoutMs);
        }
        return Json.bytes(root);
    }

    /**
     * Whether the process that wrote a registration had something that this process holds now: then it is this process,
     * or a dead one.
     *
     * @throws MalformedNodeException if the node is no JSON object
     */
    public boolean sharesAHoldWith(StoredNode other) {
        for (JsonNode token :
                Json.parse("registration of a broker", other.data()).path(HOLDS)) {
            if (holds.contains(token.asText())) {
                return true;
            }
        }
        return false;
    }

    /** Reads the registration of broker {@code id}; the broker epoch is the transaction that created the node. */
    public static BrokerRegistration decode(int id, StoredNode node) {
        String what = "registration of broker " + id;
        JsonNode root = Json.parse(what, node.data());
        List<Endpoint> endpoints = new ArrayList<>();
        if (Json.requiredInt(what, root, "version") == 1) {
            String host = Json.requiredText(what, root, "host");
            int port = Json.requiredInt(what, root, "port");
            endpoints.add(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, host, port));
        } else {
            JsonNode protocols = root.path("listener_security_protocol_map");
            for (JsonNode url : root.path("endpoints")) {
                endpoints.add(endpoint(what, url.asText(), protocols));
            }
        }
        if (endpoints.isEmpty()) {
            throw new MalformedNodeException(what + " has no endpoints");
        }
        JsonNode rack = root.path("rack");
        return new BrokerRegistration(
                id,
                node.czxid(),
                endpoints,
                rack.isTextual() ? rack.textValue() : null,
                root.path(LOST_WRITES).asBoolean(false),
                root.has(TRANSACTION_VERSION),
                root.path(HANG_TIMEOUT).asInt(0),
                root.path(KILLED).asBoolean(false));
    }

    /** Whether the broker with this registration coordinates transactions. */
    public static boolean coordinatesTransactions(StoredNode node) {
        return Json.parse("registration of a broker", node.data())
                .path(TRANSACTIONS)
                .asBoolean(true);
    }

    /** The transaction version that the broker with this registration knows; 0 for a Kafka broker. */
    public static int transactionVersion(StoredNode node) {
        return Json.parse("registration of a broker", node.data())
                .path(TRANSACTION_VERSION)
                .asInt(0);
    }

    private static Endpoint endpoint(String what, String url, JsonNode protocols) {
        Matcher matcher = ENDPOINT.matcher(url);
        if (!matcher.matches()) {
            throw new MalformedNodeException(what + " has a malformed endpoint");
        }
        String listener = matcher.group(1);
        // Before version 4 a listener had the name of its protocol.
        String protocol = protocols.path(listener).asText(listener);
        try {
            return new Endpoint(
                    listener, SecurityProtocol.valueOf(protocol), matcher.group(2), Integer.parseInt(matcher.group(3)));
        } catch (IllegalArgumentException e) {
            throw new MalformedNodeException(what + " has an endpoint of an unknown protocol or port", e);
        }
    }
}
