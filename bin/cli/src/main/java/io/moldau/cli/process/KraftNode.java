package io.moldau.cli.process;

import io.moldau.cli.common.Failure;
import io.moldau.config.QuorumListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the settings of a KRaft node, in place. A single node becomes a broker with its own ZooKeeper; of several nodes
 * the controllers become the voters of a quorum, which talk on their listener, and the other brokers observe.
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
    private static final String CONTROL_PLANE = "control.plane.listener.name";
    private static final Set<String> ANY_HOST = Set.of("", "0.0.0.0", "[::]");

    /** KRaft's controllers apply these; here one of the brokers is the controller. */
    private static final Pattern OF_CONTROLLER = Pattern.compile(
            ".*(policy|authorizer)\\.class\\.name|delete\\.topic\\.enable|num\\.partitions|default\\.replication\\.factor"
                    + "|min\\.insync\\.replicas|unclean\\.leader\\.election\\.enable|auto\\.leader\\.rebalance\\.enable");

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

    private boolean is(String role) {
        return !hasRoles() || items(settings, ROLES).contains(role);
    }

    /** @throws Failure if the roles contradict the voters, which Kafka refuses as well */
    boolean isOneOfSeveral() {
        if (!Set.of("broker", "controller").containsAll(items(settings, ROLES))) {
            throw refusal(ROLES, "the roles are broker and controller");
        }
        boolean hasOneRole = is("broker") != is("controller");
        if (hasOneRole && voters().isEmpty()) {
            throw refusal(ROLES, "a node with one role needs " + VOTERS + " or " + BOOTSTRAP);
        }
        if (!items(settings, VOTERS).isEmpty() && is("controller") != (ownVoter() != null)) {
            throw refusal(VOTERS, "node " + id() + " must be among them if it is a controller, and only then");
        }
        return hasOneRole
                || voters().size() > 1
                || (!voters().isEmpty() && (ownVoter() == null || settings.containsKey(QuorumListener.BOUND)));
    }

    /**
     * Leaves the inter-broker listener of a broker as it is, so that records keep their protection.
     *
     * @throws Failure if the controllers' listener is missing
     */
    void joinQuorum(Consumer<String> warnings) {
        String listener = controllerListener(LISTENERS);
        if (controllerNames.isEmpty() || (listener == null && is("controller"))) {
            throw new Failure(CONTROLLER_LISTENERS + " must name the listener of the controllers");
        }
        settings.put(QUORUM, String.join(",", voters()));
        if (listener == null) {
            observe(warnings);
            return;
        }
        String voter = ownVoter();
        String advertised = voter == null
                ? Objects.requireNonNullElse(controllerListener(ADVERTISED), listener.replace("://0.0.0.0:", "://:"))
                : name(listener) + "://" + host(voter) + port(voter);
        boolean isShared = isOpen() && !settings.containsKey(CONTROL_PLANE);
        settings.putIfAbsent(QuorumListener.BOUND, listener);
        settings.putIfAbsent(QuorumListener.ADVERTISED, advertised);
        if (!is("broker")) {
            settings.keySet().stream()
                    .filter(OF_CONTROLLER.asMatchPredicate())
                    .forEach(
                            key -> warnings.accept(
                                    key
                                            + " applies to topics and clients only if the brokers have it: one of them is the controller"));
            settings.put(QuorumListener.ONLY, "true");
            settings.put(ADVERTISED, "");
            talkOn(listener, advertised);
        } else if (isShared) {
            keep(listener, advertised);
            settings.put(CONTROL_PLANE, name(listener));
        } else {
            dropController();
            map(name(listener));
        }
    }

    /** The voters call an observer with the protocol of their own listener, which a broker of KRaft lacks. */
    private void observe(Consumer<String> warnings) {
        String name = controllerNames.get(0);
        String between =
                name(settings.getOrDefault(INTER_BROKER, settings.getOrDefault(INTER_BROKER_PROTOCOL, PLAINTEXT)));
        String given = settings.get(QuorumListener.BOUND);
        dropController();
        map(name);
        if (given == null
                && protocol(name).equals(PLAINTEXT)
                && protocol(between).equals(PLAINTEXT)) {
            return;
        }
        if (given == null) {
            settings.put(QuorumListener.BOUND, name + "://" + hostOf(between, LISTENERS) + ":0");
            warnings.accept("the controllers call this broker on a further, free port with " + protocol(name)
                    + "; behind a firewall or NAT choose it with KAFKA_MOLDAU_QUORUM_LISTENER=" + name + "://:PORT");
        }
        String host = given == null || ANY_HOST.contains(host(given))
                ? hostOf(between, settings.containsKey(ADVERTISED) ? ADVERTISED : LISTENERS)
                : host(given);
        settings.putIfAbsent(QuorumListener.ADVERTISED, name + "://" + host + ":0");
    }

    /** Whether the controller's port would be no way around a protection, so that it can serve tools and health checks. */
    private boolean isOpen() {
        return settings.getOrDefault("authorizer.class.name", "").isBlank()
                && items(settings, LISTENERS).stream()
                        .allMatch(each -> protocol(name(each)).equals(PLAINTEXT));
    }

    void standAlone() {
        String listener = controllerListener(LISTENERS);
        if (listener != null && isOpen() && !ofBroker(LISTENERS).isEmpty()) {
            talkOn(listener, ownSocket(listener));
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
    private void talkOn(String listener, String advertised) {
        keep(listener, advertised);
        settings.remove(INTER_BROKER_PROTOCOL);
        settings.put(INTER_BROKER, name(listener));
    }

    /** Makes a listener of the controller one of the broker. */
    private void keep(String listener, String advertised) {
        settings.putIfAbsent(ADVERTISED, settings.getOrDefault(LISTENERS, ""));
        dropController();
        settings.merge(LISTENERS, listener, KraftNode::joined);
        settings.merge(ADVERTISED, advertised, KraftNode::joined);
        map(name(listener));
    }

    private void map(String name) {
        if (mapped(name) == null) {
            settings.putIfAbsent(
                    PROTOCOLS, "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL");
            if (mapped(name) == null) {
                settings.merge(PROTOCOLS, name + ":" + protocol(name), KraftNode::joined);
            }
        }
    }

    /** A single node needs an address that reaches its own socket. */
    private String ownSocket(String listener) {
        String host = Stream.of(listener, controllerListener(ADVERTISED), ownVoter())
                .map(address -> address == null ? "" : host(address))
                .filter(each -> !ANY_HOST.contains(each))
                .findFirst()
                .orElse("localhost");
        return name(listener) + "://" + host + port(listener);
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

    /** As in Kafka, the bootstrap servers count only without voters. The others announce their ids. */
    private List<String> voters() {
        if (!items(settings, VOTERS).isEmpty()) {
            return items(settings, VOTERS);
        }
        List<String> servers = items(settings, BOOTSTRAP).stream()
                .map(each -> host(each) + port(each))
                .toList();
        String own = is("controller") ? ownAmong(servers) : null;
        return servers.stream()
                .map(each -> (each.equals(own) ? id() : "?") + "@" + each)
                .toList();
    }

    private @Nullable String ownVoter() {
        return voters().stream()
                .filter(voter -> voter.startsWith(id() + "@"))
                .findFirst()
                .orElse(null);
    }

    /** The server that is this node, by the strongest evidence; only the last kind asks the name service. */
    private @Nullable String ownAmong(List<String> servers) {
        String bound = Objects.requireNonNullElse(controllerListener(LISTENERS), "");
        String advertised = Objects.requireNonNullElse(controllerListener(ADVERTISED), bound);
        String all = settings.get(LISTENERS) + "," + settings.get(ADVERTISED);
        Predicate<String> hasPort = server -> port(server).equals(port(bound));
        return Stream.<Predicate<String>>of(
                        server -> advertised.endsWith("://" + server),
                        hasPort.and(server -> all.contains("://" + host(server) + ":")),
                        hasPort.and(server -> mayBeBound(host(server), host(bound))))
                .flatMap(evidence -> servers.stream().filter(evidence))
                .findFirst()
                .orElse(null);
    }

    private static boolean mayBeBound(String host, String boundHost) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return ANY_HOST.contains(boundHost)
                    ? address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
                    : host.equals("localhost") || address.equals(InetAddress.getByName(boundHost));
        } catch (IOException unknown) {
            return false; // another container, which has not started yet
        }
    }

    private String hostOf(String listener, String key) {
        return items(settings, key).stream()
                .filter(each -> name(each).equals(listener))
                .map(KraftNode::host)
                .findFirst()
                .orElse("");
    }

    private static String host(String address) {
        return address.replaceFirst("^.*(://|@)", "").replaceFirst(":\\d*$", "");
    }

    /** With its colon. */
    private static String port(String address) {
        return address.contains(":") ? address.substring(address.lastIndexOf(':')) : "";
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
