package io.moldau.cli.process;

import io.moldau.cli.common.Failure;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Gives settings that were written for Apache's container image their meaning there. A single KRaft node becomes a broker
 * with its own ZooKeeper.
 */
final class ContainerSettings {

    private static final String ROLES = "process.roles";
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String CONTROLLER_LISTENERS = "controller.listener.names";
    private static final List<String> VOTERS =
            List.of("controller.quorum.voters", "controller.quorum.bootstrap.servers");

    private ContainerSettings() {}

    /**
     * The settings of the broker.
     *
     * @throws Failure if they describe one of several KRaft nodes: each would become a cluster of its own
     */
    static Map<String, String> of(Map<String, String> given) {
        Map<String, String> settings = new TreeMap<>(given);
        boolean isAlone = items(settings, "zookeeper.connect").isEmpty()
                && items(settings, "quorum.voters").isEmpty();
        if (isAlone) {
            requireSingleNode(settings);
        }
        removeController(settings);
        if (!settings.containsKey(LISTENERS)) {
            settings.putIfAbsent(ADVERTISED, "PLAINTEXT://localhost:9092");
            settings.put(LISTENERS, settings.getOrDefault(ADVERTISED, "").replaceAll("://[^,]*:", "://0.0.0.0:"));
        }
        if (!settings.containsKey("log.dir")) {
            settings.putIfAbsent("log.dirs", "/var/lib/kafka/data");
        }
        if (isAlone) {
            settings.putIfAbsent("node.id", "1");
            settings.putIfAbsent("offsets.topic.replication.factor", "1");
            settings.putIfAbsent("transaction.state.log.replication.factor", "1");
            settings.putIfAbsent("transaction.state.log.min.isr", "1");
        }
        return settings;
    }

    private static void requireSingleNode(Map<String, String> settings) {
        String advice = ": Moldau takes the settings of a single KRaft node only. For several brokers, set"
                + " KAFKA_QUORUM_VOTERS=id@host:port,... to their inter-broker listeners";
        List<String> roles = items(settings, ROLES);
        if (!roles.isEmpty() && !Set.copyOf(roles).equals(Set.of("broker", "controller"))) {
            throw new Failure(ROLES + "=" + settings.get(ROLES) + advice);
        }
        for (String key : VOTERS) {
            List<String> voters = items(settings, key);
            if (voters.size() > 1 || !voters.stream().allMatch(voter -> isThisNode(voter, settings))) {
                throw new Failure(key + "=" + settings.get(key) + advice);
            }
        }
    }

    /** A voter has an id; a bootstrap server has only its address. */
    private static boolean isThisNode(String voter, Map<String, String> settings) {
        if (voter.contains("@")) {
            return voter.startsWith(settings.getOrDefault("node.id", settings.getOrDefault("broker.id", "1")) + "@");
        }
        String host = voter.substring(0, voter.lastIndexOf(':') + 1);
        String own = settings.get(LISTENERS) + "," + settings.get(ADVERTISED);
        return Set.of("localhost:", "127.0.0.1:").contains(host)
                ? own.contains(voter.substring(host.length() - 1))
                : !host.isEmpty() && own.contains("://" + host);
    }

    private static void removeController(Map<String, String> settings) {
        Set<String> names = items(settings, CONTROLLER_LISTENERS).stream()
                .map(name -> name.toUpperCase(Locale.ROOT))
                .collect(Collectors.toSet());
        for (String key : List.of(LISTENERS, ADVERTISED)) {
            settings.computeIfPresent(
                    key,
                    (same, value) -> items(value).stream()
                            .filter(listener -> !names.contains(listener.split(":", 2)[0].toUpperCase(Locale.ROOT)))
                            .collect(Collectors.joining(",")));
        }
        settings.keySet().removeAll(VOTERS);
        settings.keySet().removeAll(List.of(ROLES, CONTROLLER_LISTENERS));
    }

    private static List<String> items(Map<String, String> settings, String key) {
        return items(settings.getOrDefault(key, ""));
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
