package io.moldau.report.health;

import static io.moldau.report.health.Check.some;
import static io.moldau.report.health.Severity.ADVICE;
import static io.moldau.report.health.Severity.RISK;

import io.moldau.admin.Probe.Answered;
import io.moldau.admin.Probe.Versions;
import io.moldau.admin.TopicDescription;
import io.moldau.config.Feature;
import io.moldau.config.KeyTable;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.report.Untrusted;
import io.moldau.report.health.ClusterSettings.Throttle;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds configurations of topics and brokers that work today, but not when a broker fails. */
enum SetupCheck implements Check {
    SINGLE_REPLICA {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<String> single = topics(facts, topic -> !topic.internal() && topic.replicationFactor() == 1);
            if (!single.isEmpty() && facts.size() > 1) {
                findings.add(
                        RISK,
                        some(single) + ": one replica only",
                        "when its broker stops, a partition is offline, and when its disk fails, the records are lost",
                        "add replicas: moldau partition reassign; new topics get them by default.replication.factor");
            }
        }
    },
    SLOW_PLUGIN {
        @Override
        public void examine(Facts facts, Findings findings) {
            for (int broker : facts.probes().keySet()) {
                facts.alarms(broker).stream()
                        .filter(SetupCheck::isOfSlowPlugin)
                        .forEach(alarm -> findings.add(
                                RISK,
                                "broker " + broker + ": " + alarm.problem(),
                                "the clients that need its answers wait as long",
                                "look at the service that the plug-in asks, or let it cache answers"));
            }
        }
    },
    INTERNAL_REPLICAS {
        @Override
        public void examine(Facts facts, Findings findings) {
            int possible = Math.min(USUAL_REPLICAS, facts.size());
            List<String> few = topics(facts, topic -> topic.internal() && topic.replicationFactor() < possible);
            if (!few.isEmpty()) {
                findings.add(
                        RISK,
                        some(few) + ": fewer than " + possible + " replicas",
                        "when a broker stops, its consumer groups and transactions stop with it",
                        "add replicas: moldau partition reassign; the cluster was smaller when the topic was created");
            }
        }
    },
    INTERNAL_TOPIC_IMPOSSIBLE {
        @Override
        public void examine(Facts facts, Findings findings) {
            int brokers = facts.size();
            Map.of(
                            "__consumer_offsets", "offsets.topic.replication.factor",
                            "__transaction_state", "transaction.state.log.replication.factor")
                    .forEach((topic, key) -> {
                        boolean exists = !topics(facts, each -> each.name().equals(topic))
                                .isEmpty();
                        long wanted = facts.settings().ofAnyBroker(key, 0);
                        if (exists || wanted <= brokers) {
                            return;
                        } else if (facts.isAllMoldau() && facts.settings().growsInternalTopics()) {
                            // Moldau creates the topic on the brokers that there are.
                            if (brokers > 1) {
                                findings.add(
                                        RISK,
                                        key + "=" + wanted + ", but " + topic + " will get only " + brokers
                                                + " replicas",
                                        "it gets the others only when more brokers join",
                                        "start all brokers before the first group or transaction");
                            }
                        } else {
                            findings.add(
                                    RISK,
                                    key + "=" + wanted + ", but there are " + brokers + " brokers: " + topic
                                            + " cannot be created",
                                    topic.equals("__consumer_offsets")
                                            ? "consumer groups wait for ever"
                                            : "transactional producers wait for ever",
                                    "start more brokers, or lower " + key + " in server.properties");
                        }
                    });
        }
    },
    MIN_IN_SYNC_TOO_HIGH {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<TopicDescription> tight = facts.cluster().topics().stream()
                    .filter(topic ->
                            topic.replicationFactor() > 1 && minimum(facts, topic) >= topic.replicationFactor())
                    .toList();
            if (!tight.isEmpty()) {
                findings.add(
                        RISK,
                        some(tight.stream().map(TopicDescription::name).toList())
                                + ": min.insync.replicas needs every replica",
                        "when one broker stops, even for an update, producers with acks=all are refused",
                        "set it one below the number of replicas: moldau config set min.insync.replicas="
                                + (tight.get(0).replicationFactor() - 1) + " --topic "
                                + Untrusted.word(tight.get(0).name()));
            }
        }
    },
    MIN_IN_SYNC_TOO_LOW {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<String> loose =
                    topics(facts, topic -> topic.replicationFactor() >= USUAL_REPLICAS && minimum(facts, topic) == 1);
            if (!loose.isEmpty()) {
                findings.add(
                        RISK,
                        some(loose) + ": min.insync.replicas=1 although there are " + USUAL_REPLICAS + " replicas",
                        "acks=all may be acknowledged by the leader alone: such records are lost with its disk",
                        "moldau config set min.insync.replicas=2 --topic " + Untrusted.word(loose.get(0)));
            }
        }
    },
    MIN_IN_SYNC_IGNORED {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<String> lower = topics(facts, topic -> topic.replicationFactor() == 1 && minimum(facts, topic) > 1);
            if (!lower.isEmpty() && facts.size() == 1) {
                findings.add(
                        RISK,
                        some(lower) + ": min.insync.replicas is above the number of replicas",
                        "acks=all is acknowledged by the only replica, not by as many as the setting names",
                        "add replicas: moldau partition reassign; or moldau config set min.insync.replicas=1 --topic "
                                + Untrusted.word(lower.get(0)));
            }
        }
    },

    MISSPELT_KEY {
        @Override
        public void examine(Facts facts, Findings findings) {
            facts.settings().brokers().values().stream()
                    .flatMap(values -> values.keySet().stream())
                    .filter(key -> KeyTable.broker().find(key) == null
                            && KeyTable.topic().find(key) == null)
                    .distinct()
                    .sorted()
                    .forEach(key -> KeyTable.broker()
                            .nearest(key)
                            .ifPresent(meant -> findings.add(
                                    RISK,
                                    key + " is not a known key",
                                    "the brokers ignore it",
                                    "remove it, or write " + meant + " if you want its value")));
        }
    },

    AUTO_CREATION {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<Integer> brokers = facts.settings().withDefault("auto.create.topics.enable", "true");
            if (!brokers.isEmpty()) {
                findings.add(
                        ADVICE,
                        "auto.create.topics.enable is not set on broker " + some(brokers)
                                + ", so clients create topics",
                        "a typo makes a topic, and a deleted topic returns with default settings while a client uses it",
                        "set it in server.properties: to false, or to true if clients rely on it");
            }
        }
    },

    UNLIMITED_TIMESTAMPS {
        @Override
        public void examine(Facts facts, Findings findings) {
            String key = "log.message.timestamp.after.max.ms";
            List<Integer> brokers = facts.settings().withDefault(key, Long.toString(Long.MAX_VALUE));
            if (!brokers.isEmpty()
                    && facts.settings().ofAnyBroker("log.message.timestamp.difference.max.ms", Long.MAX_VALUE)
                            == Long.MAX_VALUE) {
                findings.add(
                        ADVICE,
                        key + " is not set on broker " + some(brokers) + ", so records may be dated in the future",
                        "one producer with a wrong clock can stop retention, and mislead lookups by time",
                        "moldau config set " + key + "=3600000 --broker-defaults, unless producers need such dates");
            }
        }
    },

    DEFAULT_REPLICATION {
        @Override
        public void examine(Facts facts, Findings findings) {
            int brokers = facts.size();
            long replicas = facts.settings().ofAnyBroker("default.replication.factor", brokers);
            long minimum = facts.settings().ofAnyBroker("min.insync.replicas", 1);
            if (brokers > 1 && replicas == 1) {
                findings.add(
                        RISK,
                        "default.replication.factor=1",
                        "a topic that is created without a number of replicas has no second copy",
                        "set default.replication.factor=" + Math.min(USUAL_REPLICAS, brokers)
                                + " in server.properties of every broker");
            } else if (replicas > 1 && minimum >= replicas) {
                findings.add(
                        RISK,
                        "min.insync.replicas=" + minimum + " with default.replication.factor=" + replicas,
                        "in new topics, one stopped broker is enough for producers with acks=all to be refused",
                        "moldau config set min.insync.replicas=" + (replicas - 1) + " --broker-defaults");
            }
        }
    },
    UNCLEAN_ELECTION {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<String> unclean = topics(
                    facts,
                    topic -> facts.settings()
                            .ofTopic(topic.name(), "unclean.leader.election.enable", "false")
                            .equals("true"));
            if (!unclean.isEmpty()) {
                findings.add(
                        RISK,
                        some(unclean) + ": unclean.leader.election.enable=true",
                        "when all replicas in sync are down, another one becomes leader, and acknowledged records"
                                + " are lost",
                        "moldau config set unclean.leader.election.enable=false --topic "
                                + Untrusted.word(unclean.get(0)));
            }
        }
    },
    THROTTLE_LEFT {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<Throttle> left = facts.settings().throttles();
            if (!left.isEmpty() && facts.reassignments().isEmpty()) {
                findings.add(
                        RISK,
                        "replication is throttled, but no partition is moving: " + some(left),
                        "a replica that falls behind catches up slowly, or never",
                        "remove each: moldau config set --unset " + left.get(0).key() + " "
                                + left.get(0).option());
            }
        }
    },
    LEADER_IMBALANCE {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Integer, List<TopicPartition>> preferred = new TreeMap<>();
            Map<Integer, List<TopicPartition>> elsewhere = new TreeMap<>();
            facts.partitions().forEach((name, partition) -> {
                int first = partition.replicas().get(0);
                preferred.computeIfAbsent(first, id -> new ArrayList<>()).add(name);
                if (!partition.isOffline()
                        && partition.leader() != first
                        && partition.inSync().contains(first)) {
                    elsewhere.computeIfAbsent(first, id -> new ArrayList<>()).add(name);
                }
            });
            elsewhere.forEach((broker, partitions) -> {
                int all = preferred.getOrDefault(broker, partitions).size();
                if (partitions.size() * 100 > all * MAX_IMBALANCE_PERCENT) {
                    findings.add(
                            RISK,
                            "broker " + broker + " is the preferred leader of " + all + " partitions, but others lead "
                                    + partitions.size() + " of them: " + some(partitions),
                            "the other brokers do its work",
                            "moldau partition elect; auto.leader.rebalance.enable=true does that every few minutes");
                }
            });
        }
    },
    DIFFERENT_SETTINGS {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<String, Map<String, List<Integer>>> byKey = new TreeMap<>();
            facts.settings()
                    .brokers()
                    .forEach((broker, values) -> values.forEach((key, value) -> {
                        if (!OWN_KEYS.contains(key) && !value.sensitive() && value.value() != null) {
                            byKey.computeIfAbsent(key, any -> new TreeMap<>())
                                    .computeIfAbsent(value.value(), any -> new ArrayList<>())
                                    .add(broker);
                        }
                    }));
            List<String> different = byKey.entrySet().stream()
                    .filter(key -> key.getValue().size() > 1)
                    .map(key -> key.getKey() + " is " + values(key.getValue()))
                    .toList();
            if (!different.isEmpty()) {
                findings.add(
                        RISK,
                        "brokers have different settings: " + String.join("; ", different),
                        "what a topic or a client experiences depends on the broker that leads",
                        "make server.properties the same on all brokers, except for names, addresses and directories");
            }
        }

        private String values(Map<String, List<Integer>> brokers) {
            return String.join(
                    " and ",
                    brokers.entrySet().stream()
                            .map(value -> value.getKey() + " on " + some(value.getValue()))
                            .toList());
        }
    },
    FEATURE_HELD_BACK {
        @Override
        public void examine(Facts facts, Findings findings) {
            // Only Moldau tells a probe its time.
            List<Integer> kafka = facts.probes().entrySet().stream()
                    .filter(probe -> probe.getValue() instanceof Answered answered && answered.aheadMs() == null)
                    .map(Map.Entry::getKey)
                    .toList();
            for (Feature feature : Feature.all()) {
                long level = facts.settings().highestOfBrokers(feature.key());
                List<Integer> older = below(facts, feature, level);
                if (level > 0 && !kafka.isEmpty()) {
                    findings.add(
                            RISK,
                            feature.name() + " has the stored level " + level + ", which Kafka on broker " + some(kafka)
                                    + " keeps out of force",
                            "clients that have used the level may fail there, and it returns whenever Kafka is down",
                            "moldau feature lower " + feature.name());
                } else if (!older.isEmpty() && feature.equals(Feature.REMOTE)) {
                    findings.add(
                            RISK,
                            feature.name() + " has the stored level " + level
                                    + ", which the lack of a bucket on broker " + some(older) + " keeps out of force",
                            "no topic can be tiered, and tiered ones upload nothing",
                            "start every broker with this release, " + RemoteConfig.ENABLE + "=true and the same "
                                    + RemoteConfig.URL + ", or moldau feature lower " + feature.name());
                } else if (!older.isEmpty()) {
                    findings.add(
                            RISK,
                            feature.name() + " has the stored level " + level + ", which an older Moldau on broker "
                                    + some(older) + " keeps out of force",
                            "clients that need the level fail, and it returns whenever the older release is down",
                            "finish the upgrade, or moldau feature lower " + feature.name());
                }
            }
        }

        /** The brokers that know only a lower level. */
        private List<Integer> below(Facts facts, Feature feature, long level) {
            List<Integer> brokers = new ArrayList<>();
            facts.probes().forEach((broker, probe) -> {
                Map<String, Integer> known = probe instanceof Answered answered ? answered.features() : null;
                if (known != null && known.getOrDefault(feature.name(), 0) < level) {
                    brokers.add(broker);
                }
            });
            return brokers;
        }
    },

    DIFFERENT_VERSIONS {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Map<Integer, Versions>, List<Integer>> byApis = new LinkedHashMap<>();
            facts.probes().forEach((broker, probe) -> {
                if (probe instanceof Answered answered) {
                    byApis.computeIfAbsent(answered.apis(), any -> new ArrayList<>())
                            .add(broker);
                }
            });
            if (byApis.size() > 1) {
                findings.add(
                        RISK,
                        "brokers run different versions of their software: "
                                + String.join(
                                        " differ from ",
                                        byApis.values().stream()
                                                .map(Check::some)
                                                .toList()),
                        "clients use the features that all brokers have; a mixture is meant for the time of an upgrade",
                        "finish the upgrade of the remaining brokers");
            }
        }
    };

    private static final int USUAL_REPLICAS = 3;

    /** As in Kafka's leader.imbalance.per.broker.percentage. */
    private static final int MAX_IMBALANCE_PERCENT = 10;

    /** Keys whose values belong to one broker. */
    private static final Set<String> OWN_KEYS = Set.of(
            "broker.id",
            "node.id",
            "broker.rack",
            "listeners",
            "advertised.listeners",
            "log.dir",
            "log.dirs",
            "metadata.log.dir",
            "moldau.http.host",
            "moldau.http.names",
            "moldau.http.port",
            "moldau.http.ssl.keystore.location",
            "moldau.quorum.listener",
            "moldau.quorum.advertised.listener",
            "zookeeper.connect",
            "zookeeper.client.cnxn.socket",
            "leader.replication.throttled.rate",
            "follower.replication.throttled.rate");

    private static List<String> topics(Facts facts, Predicate<TopicDescription> wanted) {
        return facts.cluster().topics().stream()
                .filter(wanted)
                .map(TopicDescription::name)
                .toList();
    }

    private static long minimum(Facts facts, TopicDescription topic) {
        return facts.settings().ofTopic(topic.name(), "min.insync.replicas", 0);
    }

    /** A plug-in that asks a distant service may always be slow, which must not hold up a rolling restart. */
    static boolean isOfSlowPlugin(Alarm alarm) {
        return alarm.name().equals("plugin-slow");
    }
}
