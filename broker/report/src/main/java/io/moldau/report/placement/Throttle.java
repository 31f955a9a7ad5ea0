package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.placement.Plan.Move;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Limits the copying of new replicas by the settings that Kafka has for it (KIP-73): a list of throttled replicas for
 * each topic, and a rate for each broker.
 */
public final class Throttle {

    private static final String LEADERS = "leader.replication.throttled.replicas";
    private static final String FOLLOWERS = "follower.replication.throttled.replicas";
    private static final String LEADER_RATE = "leader.replication.throttled.rate";
    private static final String FOLLOWER_RATE = "follower.replication.throttled.rate";
    private static final Set<String> LISTS = Set.of(LEADERS, FOLLOWERS);
    private static final Set<String> RATES = Set.of(LEADER_RATE, FOLLOWER_RATE);

    private static final Set<ConfigSource> DYNAMIC =
            Set.of(ConfigSource.DYNAMIC_BROKER_CONFIG, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

    /** The wildcard in a list of throttled replicas. Only an operator sets it. */
    private static final String ALL = "*";

    private final Admin admin;
    private final PrintStream err;

    /**
     * The rates that this command set while an operator's throttle was active. A later command cannot distinguish them
     * from the operator's rates.
     */
    private final Map<Integer, Set<String>> added = new TreeMap<>();

    /**
     * A throttle that is not set yet.
     *
     * @param err receives warnings
     */
    public Throttle(Admin admin, PrintStream err) {
        this.admin = admin;
        this.err = err;
    }

    /**
     * Limits what each broker sends and receives for these moves; before they begin. While an operator throttles all
     * replicas of a topic, a rate that is set already is the operator's, and stays.
     */
    public void apply(Collection<Move> moves, long bytesPerSecond) {
        Map<String, Set<String>> leaders = new TreeMap<>();
        Map<String, Set<String>> followers = new TreeMap<>();
        Map<Integer, Map<String, String>> rates = new TreeMap<>();
        String rate = Long.toString(bytesPerSecond);
        for (Move move : moves) {
            if (move.isCopying()) {
                add(move.partition(), move.from(), leaders);
                add(move.partition(), move.adding(), followers);
                move.from().forEach(id -> ratesOf(id, rates).put(LEADER_RATE, rate));
                move.adding().forEach(id -> ratesOf(id, rates).put(FOLLOWER_RATE, rate));
            }
        }
        Map<String, Map<String, String>> present = lists();
        boolean isShared = present.values().stream().anyMatch(lists -> lists.containsValue(ALL));
        rates.keySet().retainAll(liveBrokers()); // a dead one copies nothing
        rates.forEach((broker, values) -> {
            if (isShared) {
                keepRates(broker, values);
            }
            if (!values.isEmpty()) {
                if (isShared) {
                    added.put(broker, Set.copyOf(values.keySet()));
                }
                Futures.await(admin.configs().alter(ConfigResource.broker(broker), values, Set.of()));
            }
        });
        for (String topic : leaders.keySet()) {
            Map<String, String> lists = new HashMap<>();
            Map<String, String> old = present.getOrDefault(topic, Map.of());
            lists.put(LEADERS, joined(old.get(LEADERS), leaders.getOrDefault(topic, Set.of())));
            lists.put(FOLLOWERS, joined(old.get(FOLLOWERS), followers.getOrDefault(topic, Set.of())));
            Futures.await(admin.configs().alter(ConfigResource.topic(topic), lists, Set.of()));
        }
    }

    /** A message about the rates that no later command will remove; empty if there are none. */
    String leftoverWarning() {
        return added.isEmpty()
                ? ""
                : " A topic is throttled as a whole, so the rates of these brokers stay: " + added.keySet()
                        + "; moldau config set --unset " + LEADER_RATE + "," + FOLLOWER_RATE + " removes them.";
    }

    /** Drops from {@code values} each rate that the broker has set already. */
    private void keepRates(int broker, Map<String, String> values) {
        for (ConfigValue present : rates(broker)) {
            if (DYNAMIC.contains(present.source()) && values.remove(present.name()) != null) {
                err.println("moldau: broker " + broker + " keeps its " + present.name() + "=" + present.value()
                        + ", because a topic is throttled as a whole");
            }
        }
    }

    private static Map<String, String> ratesOf(int broker, Map<Integer, Map<String, String>> rates) {
        return rates.computeIfAbsent(broker, id -> new TreeMap<>());
    }

    private static void add(TopicPartition partition, List<Integer> brokers, Map<String, Set<String>> lists) {
        Set<String> list = lists.computeIfAbsent(partition.topic(), topic -> new TreeSet<>());
        brokers.forEach(id -> list.add(partition.partition() + ":" + id));
    }

    /** Adds replicas to a list that another reassignment of the topic may have set. */
    private static String joined(@org.jspecify.annotations.Nullable String present, Set<String> added) {
        if (present == null || present.isEmpty()) {
            return String.join(",", added);
        }
        Set<String> all = new TreeSet<>(Arrays.asList(present.split(",", -1)));
        all.addAll(added);
        return all.contains(ALL) ? ALL : String.join(",", all);
    }

    /**
     * Removes the throttles of topics that no longer move, and the brokers' rates when no topic is throttled. Keeps
     * wildcard throttles, which an operator has set for another purpose.
     *
     * @return whether there were any
     */
    public boolean removeLeftovers() {
        Set<String> moving = movingTopics();
        boolean isAnyRemoved = false;
        boolean isAnyMoving = false;
        boolean isShared = false;
        for (Map.Entry<String, Map<String, String>> topic : lists().entrySet()) {
            Map<String, String> lists = topic.getValue();
            isAnyMoving |= moving.contains(topic.getKey());
            isShared |= lists.containsValue(ALL);
            lists.values().removeIf(ALL::equals);
            if (!moving.contains(topic.getKey()) && !lists.isEmpty()) {
                Futures.await(admin.configs().alter(ConfigResource.topic(topic.getKey()), Map.of(), lists.keySet()));
                isAnyRemoved = true;
            }
        }
        if (!isAnyMoving) {
            for (int broker : liveBrokers()) {
                isAnyRemoved |= removeRates(broker, isShared ? added.getOrDefault(broker, Set.of()) : RATES);
            }
        }
        return isAnyRemoved;
    }

    /** Whether a topic is still throttled for a move that has ended. */
    public boolean hasLeftovers() {
        Set<String> moving = movingTopics();
        return lists().entrySet().stream()
                .anyMatch(topic -> !moving.contains(topic.getKey())
                        && topic.getValue().values().stream().anyMatch(list -> !list.equals(ALL)));
    }

    private Set<String> movingTopics() {
        return Futures.await(admin.partitions().reassignments()).keySet().stream()
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    /**
     * The topics with an operator's wildcard throttle. {@link #removeLeftovers} keeps it, and the brokers' rates.
     */
    public Set<String> topicsWithWildcard() {
        return lists().entrySet().stream()
                .filter(topic -> topic.getValue().containsValue(ALL))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The lists of throttled replicas of each topic that has one. */
    private Map<String, Map<String, String>> lists() {
        List<ConfigResource> topics = Futures.await(admin.topics()).stream()
                .map(topic -> ConfigResource.topic(topic.name()))
                .toList();
        Map<String, Map<String, String>> lists = new TreeMap<>();
        Futures.await(admin.configs().describe(topics, LISTS)).forEach((topic, values) -> {
            for (ConfigValue value : values) {
                if (value.isSetByTopic() && value.value() != null) {
                    lists.computeIfAbsent(topic.name(), name -> new HashMap<>()).put(value.name(), value.value());
                }
            }
        });
        return lists;
    }

    private List<ConfigValue> rates(int broker) {
        return Futures.await(admin.configs().describe(List.of(ConfigResource.broker(broker)), RATES)).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    private boolean removeRates(int broker, Set<String> keys) {
        try {
            boolean isSet = rates(broker).stream()
                    .anyMatch(value ->
                            value.source() == ConfigSource.DYNAMIC_BROKER_CONFIG && keys.contains(value.name()));
            if (isSet) {
                Futures.await(admin.configs().alter(ConfigResource.broker(broker), Map.of(), keys));
            }
            return isSet;
        } catch (ApiException e) { // the broker has just died; without throttled replicas its rate has no effect
            err.println("moldau: the throttle rate of broker " + broker + " is still set: " + e.getMessage());
            return false;
        }
    }

    private Set<Integer> liveBrokers() {
        return Futures.await(admin.cluster()).brokers().stream()
                .map(BrokerDescription::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
