package io.moldau.cli.process;

import io.moldau.cli.common.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the settings of a KRaft node, in place. A single node becomes a broker with its own ZooKeeper; nodes that are
 * all both broker and controller become the voters of a quorum, which talk on the controllers' listener.
 */
final class KraftNode {
    static final String LISTENERS = "listeners";
    static final String ADVERTISED = "advertised.listeners";
    static final String QUORUM = "quorum.voters";

    private static final String ROLES = "process.roles";
    private static final String CONTROLLER_LISTENERS = "controller.listener.names";
    private static final String VOTERS = "controller.quorum.voters";
    private static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final String INTER_BROKER = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
    private static final String PLAINTEXT = "PLAINTEXT";
    private static final String OWN_QUORUM =
            ". Make every node a broker, and set KAFKA_QUORUM_VOTERS=id@host:port,... to the inter-broker listeners of the voters";

    private final Map<String, String> settings;
    private final List<String> controllerNames;

    KraftNode(Map<String, String> settings) {
        this.settings = settings;
        this.controllerNames = items(settings, CONTROLLER_LISTENERS).stream()
                .map(KraftNode::name)
                .toList();
    }

    boolean hasRoles() {
        return !items(settings, ROLES).isEmpty();
    }

    /** @throws Failure if the node has one role only, or is not among its controllers: it would become a cluster of its own */
    boolean isOneOfSeveral() {
        if (hasRoles() && !Set.copyOf(items(settings, ROLES)).equals(Set.of("broker", "controller"))) {
            throw refusal(ROLES, "Moldau has no nodes with one role" + OWN_QUORUM);
        }
        List<String> voters = items(settings, VOTERS);
        if (!voters.isEmpty() && ownVoter() == null) {
            throw refusal(VOTERS, "node " + id() + " is not among them" + OWN_QUORUM);
        }
        List<String> servers = items(settings, BOOTSTRAP);
        if (voters.size() < 2 && (servers.size() > 1 || !servers.stream().allMatch(this::isOwnAddress))) {
            throw refusal(BOOTSTRAP, "Moldau needs the ids of the other nodes" + OWN_QUORUM);
        }
        return voters.size() > 1;
    }

    /** @throws Failure if records would be copied with less protection than the settings ask for */
    void joinQuorum() {
        String listener = controllerListener(LISTENERS);
        if (listener == null) {
            throw refusal(VOTERS, "no listener is named in " + CONTROLLER_LISTENERS + OWN_QUORUM);
        }
        String wanted = settings.containsKey(INTER_BROKER)
                ? protocol(name(settings.getOrDefault(INTER_BROKER, "")))
                : name(settings.getOrDefault(INTER_BROKER_PROTOCOL, PLAINTEXT));
        String offered = protocol(name(listener));
        if (Stream.of("SSL", "SASL").anyMatch(part -> wanted.contains(part) && !offered.contains(part))) {
            throw refusal(
                    VOTERS,
                    "the brokers would copy records over the controllers' listener, which has " + offered + " and not "
                            + wanted + OWN_QUORUM);
        }
        settings.put(QUORUM, String.join(",", items(settings, VOTERS)));
        String mechanism = settings.remove("sasl.mechanism.controller.protocol");
        if (mechanism != null && offered.contains("SASL")) {
            settings.put("sasl.mechanism.inter.broker.protocol", mechanism);
        }
        talkOn(listener);
    }

    /** Keeps the controller's port for tools and health checks, unless it would be a way around a protection. */
    void standAlone() {
        String listener = controllerListener(LISTENERS);
        boolean isOpen = settings.getOrDefault("authorizer.class.name", "").isBlank()
                && items(settings, LISTENERS).stream()
                        .allMatch(each -> protocol(name(each)).equals(PLAINTEXT));
        if (listener != null && isOpen && !ofBroker(LISTENERS).isEmpty()) {
            talkOn(listener);
        } else {
            dropController();
        }
    }

    void dropController() {
        for (String key : List.of(LISTENERS, ADVERTISED)) {
            if (settings.containsKey(key)) {
                settings.put(key, String.join(",", ofBroker(key)));
            }
        }
        // KRaft ignores it.
        if (hasRoles() && !settings.containsKey("zookeeper.connect")) {
            settings.remove("inter.broker.protocol.version");
        }
        settings.keySet().removeAll(List.of(ROLES, CONTROLLER_LISTENERS, VOTERS, BOOTSTRAP));
    }

    /** Makes a listener of the controller the one between brokers. */
    private void talkOn(String listener) {
        String name = name(listener);
        String advertised = advertised(listener);
        settings.putIfAbsent(ADVERTISED, settings.getOrDefault(LISTENERS, ""));
        dropController();
        settings.merge(LISTENERS, listener, KraftNode::joined);
        settings.merge(ADVERTISED, advertised, KraftNode::joined);
        if (mapped(name) == null) {
            settings.putIfAbsent(
                    PROTOCOLS, "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
            if (mapped(name) == null) {
                settings.merge(PROTOCOLS, name + ":" + PLAINTEXT, KraftNode::joined);
            }
        }
        settings.remove(INTER_BROKER_PROTOCOL);
        settings.put(INTER_BROKER, name);
    }

    /** Other voters need the address by which they know this one; a single node needs one that reaches its own socket. */
    private String advertised(String listener) {
        String voter = ownVoter();
        String prefix = name(listener) + "://";
        if (voter != null && items(settings, VOTERS).size() > 1) {
            return prefix + voter.substring(voter.indexOf('@') + 1);
        }
        String given = controllerListener(ADVERTISED);
        String host = Stream.of(listener, given, voter)
                .map(address -> address == null
                        ? ""
                        : address.replaceFirst("^.*(://|@)", "").replaceFirst(":\\d*$", ""))
                .filter(each -> !Set.of("", "0.0.0.0", "[::]").contains(each))
                .findFirst()
                .orElse("localhost");
        return prefix + host + listener.substring(Math.max(0, listener.lastIndexOf(':')));
    }

    /** As in Kafka, a controller's listener that is not mapped has no protection. */
    private String protocol(String listener) {
        String mapped = mapped(listener);
        if (mapped != null) {
            return mapped;
        }
        return controllerNames.contains(listener) && !listener.matches("SSL|SASL_SSL|SASL_PLAINTEXT")
                ? PLAINTEXT
                : listener;
    }

    private @Nullable String mapped(String listener) {
        return items(settings, PROTOCOLS).stream()
                .filter(entry -> name(entry).equals(listener))
                .map(entry -> name(entry.substring(entry.indexOf(':') + 1)))
                .findFirst()
                .orElse(null);
    }

    private @Nullable String controllerListener(String key) {
        return items(settings, key).stream()
                .filter(listener -> controllerNames.indexOf(name(listener)) == 0)
                .findFirst()
                .orElse(null);
    }

    private List<String> ofBroker(String key) {
        List<String> listeners = new ArrayList<>(items(settings, key));
        listeners.removeIf(listener -> controllerNames.contains(name(listener)));
        return listeners;
    }

    private String id() {
        return settings.getOrDefault("broker.id", settings.getOrDefault("node.id", "1"))
                .strip();
    }

    private @Nullable String ownVoter() {
        return items(settings, VOTERS).stream()
                .filter(voter -> voter.startsWith(id() + "@"))
                .findFirst()
                .orElse(null);
    }

    private boolean isOwnAddress(String server) {
        String host = server.substring(0, server.lastIndexOf(':') + 1);
        String own = settings.get(LISTENERS) + "," + settings.get(ADVERTISED);
        return Set.of("localhost:", "127.0.0.1:").contains(host)
                ? own.contains(server.substring(host.length() - 1))
                : !host.isEmpty() && own.contains("://" + host);
    }

    private Failure refusal(String key, String reason) {
        return new Failure(key + "=" + settings.get(key) + ": " + reason);
    }

    private static String name(String listener) {
        return listener.split(":", 2)[0].strip().toUpperCase(Locale.ROOT);
    }

    private static String joined(String list, String item) {
        return list.isBlank() ? item : list + "," + item;
    }

    /** The elements of a list; none if the key is not set. */
    static List<String> items(Map<String, String> settings, String key) {
        return Arrays.stream(settings.getOrDefault(key, "").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
