package io.moldau.report.health;

import static io.moldau.report.health.Check.some;
import static io.moldau.report.health.Severity.BROKEN;
import static io.moldau.report.health.Severity.DEGRADED;

import io.moldau.admin.Probe.Answered;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Facts.LaggingReplica;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The reasons why a cluster is not healthy: something has failed. */
enum HealthCheck implements Check {
    /** First, because an alarm names the cause where the other checks see effects. */
    ALARM {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Alarm, List<Integer>> raisedBy = new LinkedHashMap<>();
            for (int broker : facts.probes().keySet()) {
                facts.alarms(broker).stream()
                        .filter(alarm -> !SetupCheck.isOfSlowPlugin(alarm))
                        .forEach(alarm -> raisedBy.computeIfAbsent(alarm, any -> new ArrayList<>())
                                .add(broker));
            }
            raisedBy.forEach((alarm, brokers) -> findings.add(
                    alarm.level() == Alarm.Level.WARNING ? DEGRADED : BROKEN,
                    (brokers.size() == 1 ? "broker " : "brokers ") + some(brokers) + ": " + alarm.problem(),
                    switch (alarm.level()) {
                                case WARNING -> effectOfWarning(brokers, facts);
                                case UNREADY -> "a broker in this state is not ready, and its clients may fail";
                                case RESTART -> "a broker in this state is not ready until its restart";
                            }
                            + " (alarm " + alarm.name() + ")",
                    asClause(alarm.remedy())));
        }

        private String effectOfWarning(List<Integer> brokers, Facts facts) {
            boolean lacksLeader = facts.partitions().values().stream()
                    .anyMatch(partition -> partition.isOffline()
                            && partition.replicas().stream().anyMatch(brokers::contains));
            return lacksLeader
                    ? "partitions of such a broker have no leader, and their clients are not served"
                    : "such a broker stays ready, but the cause needs an operator";
        }

        /** Keeps a name such as ZooKeeper as it is. */
        private String asClause(String sentence) {
            String clause = sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
            return clause.matches("(?s)[A-Z][a-z]*\\b.*") && !clause.startsWith("Kafka")
                    ? Character.toLowerCase(clause.charAt(0)) + clause.substring(1)
                    : clause;
        }
    },

    NO_CONTROLLER {
        @Override
        public void examine(Facts facts, Findings findings) {
            if (facts.cluster().controller() < 0 && facts.isDescribed()) {
                findings.add(
                        BROKEN,
                        "the cluster has no controller",
                        "no partition gets a new leader, and topics cannot be changed",
                        "check that ZooKeeper or the quorum runs and that the brokers reach it: the first that does becomes"
                                + " controller, and each says in its server.log why it does not; if the metadata is lost:"
                                + " moldau recover");
            }
        }
    },
    SEVERAL_CONTROLLERS {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Integer, List<Integer>> namedBy = new TreeMap<>();
            facts.probes().forEach((broker, probe) -> {
                if (facts.isLive(broker)
                        && probe instanceof Answered answered
                        && answered.controller() != null
                        && answered.controller() >= 0) {
                    namedBy.computeIfAbsent(answered.controller(), id -> new ArrayList<>())
                            .add(broker);
                }
            });
            if (namedBy.size() > 1) {
                findings.add(
                        BROKEN,
                        "the brokers do not agree on the controller: "
                                + namedBy.entrySet().stream()
                                        .map(named -> some(named.getValue())
                                                + (named.getValue().size() == 1 ? " says " : " say ")
                                                + named.getKey())
                                        .collect(Collectors.joining(", ")),
                        "brokers that follow an old controller do not learn of new leaders",
                        "look again in a few seconds; if it stays, restart the brokers that name another controller"
                                + " than the last one in the brokers' controller.log");
            }
        }
    },
    MISSING_BROKER {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Integer, List<TopicPartition>> missing = new TreeMap<>();
            facts.partitions()
                    .forEach((name, partition) -> facts.replicas(name, partition).stream()
                            .filter(broker -> !facts.isLive(broker))
                            .forEach(broker -> missing.computeIfAbsent(broker, id -> new ArrayList<>())
                                    .add(name)));
            missing.forEach(
                    (broker, partitions) -> findings.add(
                            DEGRADED,
                            some(partitions) + ": broker " + broker + " is not in the ISR, " + "it "
                                    + absence(broker, facts),
                            "these partitions have a copy less, and lose the next one sooner",
                            facts.runsOutside(broker)
                                    ? lookAt(broker, facts)
                                            + ", and check that the controller reaches its inter-broker listener"
                                    : revive(broker, facts)
                                            + "; if it is gone for good, move the replicas of the partitions that have a leader to other brokers: moldau partition reassign;"
                                            + " after an unclean election keep its disks, which may have records that no other broker has"));
        }
    },
    OFFLINE_PARTITION {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<List<Integer>, List<TopicPartition>> offline = new LinkedHashMap<>();
            facts.partitions().forEach((name, partition) -> {
                if (partition.isOffline()) {
                    offline.computeIfAbsent(partition.inSync(), isr -> new ArrayList<>())
                            .add(name);
                }
            });
            offline.forEach((inSync, partitions) -> findings.add(
                    BROKEN,
                    some(partitions) + (partitions.size() == 1 ? ": the partition has" : ": these partitions have")
                            + " no leader",
                    "nothing can be written to or read from it",
                    wayBack(inSync, facts)
                            + " moldau partition elect --unclean shows what each other replica has, and makes one the"
                            + " leader, which loses the records that it lacks" + fromBucket(partitions, facts)));
        }

        private String fromBucket(List<TopicPartition> partitions, Facts facts) {
            return partitions.stream()
                            .anyMatch(each -> Boolean.parseBoolean(
                                    facts.settings().ofTopic(each.topic(), TopicTiering.ENABLE, "false")))
                    ? ". If the disks of all replicas are lost, moldau remote restore --all continues a tiered partition where the bucket ends"
                    : "";
        }

        private String wayBack(List<Integer> inSync, Facts facts) {
            List<Integer> running = inSync.stream()
                    .filter(broker -> facts.probes().get(broker) instanceof Answered)
                    .toList();
            if (inSync.isEmpty()) {
                return "every in-sync replica may have lost records, as in a crash of its machine: start all brokers"
                        + " that have a replica, with their disks, and the longest log leads. No wait helps if one is"
                        + " lost for good, or if all run already:";
            } else if (running.isEmpty()) {
                return "bring back broker " + some(inSync) + " or its disk, which has all records. No wait helps if"
                        + " they are lost for good:";
            }
            return "broker " + running.get(0) + " is in the ISR and runs, but does not lead: "
                    + lookAt(running.get(0), facts) + ", and at its log directories. If its log is lost for good,";
        }
    },

    MISSING_LOG {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<TopicPartition, PartitionDescription> all = facts.partitions();
            facts.missingLogs().forEach((broker, partitions) -> {
                boolean leads = partitions.stream()
                        .map(all::get)
                        .anyMatch(partition -> partition != null && partition.leader() == broker);
                findings.add(
                        leads ? BROKEN : DEGRADED,
                        some(partitions) + ": broker " + broker + " is " + (leads ? "the leader" : "in the ISR")
                                + ", but has no log",
                        leads
                                ? "nothing can be written or read there"
                                : "these partitions have a copy less than it seems",
                        "this does not end by itself: " + lookAt(broker, facts) + "; moldau log strays lists the logs"
                                + " that it has set aside");
            });
        }
    },

    REPLICA_BEHIND {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<TopicPartition, PartitionDescription> partitions = facts.partitions();
            Map<Integer, Map<Progress, List<LaggingReplica>>> behind = new TreeMap<>();
            for (LaggingReplica replica : facts.laggingReplicas()) {
                PartitionDescription partition = partitions.get(replica.partition());
                if (partition != null && !partition.inSync().contains(replica.broker()) && !isNew(replica, facts)) {
                    behind.computeIfAbsent(replica.broker(), id -> new TreeMap<>())
                            .computeIfAbsent(Progress.of(replica), any -> new ArrayList<>())
                            .add(replica);
                }
            }
            behind.forEach((broker, kinds) -> kinds.forEach((progress, replicas) -> findings.add(
                    DEGRADED,
                    some(replicas.stream().map(LaggingReplica::partition).toList()) + ": broker " + broker
                            + " is not in the ISR" + since(replicas) + ", it is alive " + state(progress, replicas),
                    "these partitions have a copy less until it is in the ISR again",
                    remedy(progress, broker, facts))));
        }

        private String state(Progress progress, List<LaggingReplica> replicas) {
            long records = replicas.stream().mapToLong(LaggingReplica::behind).sum();
            return switch (progress) {
                case NO_LOG -> "but it or the leader shows no log";
                case STUCK -> "but " + records + " records behind and does not catch up";
                case KEPT_OUT -> "and not behind, but does not join";
                case CATCHING_UP -> records == 0 ? "and has just caught up" : "but " + records + " records behind";
            };
        }

        private String remedy(Progress progress, int broker, Facts facts) {
            boolean allReady = facts.probes().keySet().stream()
                    .flatMap(id -> facts.alarms(id).stream())
                    .allMatch(alarm -> alarm.level() == Alarm.Level.WARNING);
            return switch (progress) {
                case NO_LOG ->
                    lookAt(broker, facts)
                            + " and of the leader; moldau log strays lists the logs that they have set aside";
                case STUCK ->
                    lookAt(broker, facts)
                            + " for errors of its replica fetchers, and at its disk, its network and replication throttles";
                case KEPT_OUT ->
                    lookAt(broker, facts)
                            + " and of the leader: either the two logs differ, as when one is of an earlier topic of that name, or the controller stores no new ISR";
                case CATCHING_UP ->
                    allReady
                            ? "wait: it catches up"
                            : "end the alarms first: it may not join the ISR while a broker is not ready";
            };
        }

        private String since(List<LaggingReplica> replicas) {
            return replicas.stream()
                    .map(LaggingReplica::since)
                    .filter(Objects::nonNull)
                    .min(Comparator.naturalOrder())
                    .map(instant -> " since " + instant.truncatedTo(ChronoUnit.SECONDS))
                    .orElse("");
        }
    },
    BELOW_MIN_IN_SYNC {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<String, List<TopicPartition>> below = byMinimum(facts, -1);
            below.forEach((state, partitions) -> findings.add(
                    BROKEN,
                    some(partitions) + ": " + state,
                    "producers with acks=all are refused",
                    "bring back the replicas that are missing; if that takes too long, accept fewer copies for now:"
                            + " moldau config set min.insync.replicas=1 --topic "
                            + Untrusted.word(partitions.get(0).topic())));
        }
    },
    AT_MIN_IN_SYNC {
        @Override
        public void examine(Facts facts, Findings findings) {
            byMinimum(facts, 0)
                    .forEach((state, partitions) -> findings.add(
                            DEGRADED,
                            some(partitions) + ": " + state,
                            "when one more broker fails, producers with acks=all are refused",
                            "bring back the replicas that are missing before you stop another broker"));
        }
    },
    OFFLINE_DIRECTORY {
        @Override
        public void examine(Facts facts, Findings findings) {
            facts.directories().stream()
                    .filter(directory -> !directory.online())
                    .forEach(
                            directory -> findings.add(
                                    DEGRADED,
                                    "broker " + directory.broker() + " cannot use its log directory "
                                            + directory.path(),
                                    "the replicas in it are offline",
                                    "make room on its volume, mount it or replace it, as the server.log of broker "
                                            + directory.broker()
                                            + " says, and restart the broker: it copies what it lacks from the leaders. Keep the old disk while a partition has no leader"));
        }
    },
    UNCONFIRMED_TOPIC {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<String> topics = facts.settings().topics().keySet().stream()
                    .filter(topic ->
                            Boolean.parseBoolean(facts.settings().ofTopic(topic, TopicConfig.UNCONFIRMED, "false")))
                    .sorted()
                    .toList();
            if (!topics.isEmpty()) {
                findings.add(
                        DEGRADED,
                        some(topics)
                                + ": the settings are unconfirmed, since the metadata was lost or went back in time, or a stray was adopted",
                        "retention and compaction are off for these topics, so their disks fill up",
                        "moldau recover confirm shows their settings and what these would delete; correct them, then confirm");
            }
        }
    },

    STUCK_REASSIGNMENT {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<TopicPartition, PartitionDescription> partitions = facts.partitions();
            facts.reassignments()
                    .forEach((name, moving) -> moving.adding().forEach(broker -> {
                        boolean stuck = facts.laggingReplicas().stream()
                                .anyMatch(replica -> replica.partition().equals(name)
                                        && replica.broker() == broker
                                        && replica.isStuck());
                        if (stuck || !facts.isLive(broker)) {
                            findings.add(
                                    DEGRADED,
                                    name + " is to move to broker " + broker + ", which "
                                            + (stuck ? "copies no records" : absence(broker, facts)),
                                    "the reassignment does not end, and other changes of the partition wait for it",
                                    (stuck ? unblock(partitions.get(name), broker, facts) : revive(broker, facts))
                                            + ", or cancel the move: moldau partition reassign --cancel");
                        }
                    }));
        }

        /** A new replica copies from the leader's start, and no reader passes missing records. */
        private String unblock(@Nullable PartitionDescription partition, int broker, Facts facts) {
            String missing = "oldest-records-missing";
            return partition != null
                            && facts.alarms(partition.leader()).stream()
                                    .anyMatch(alarm -> alarm.name().equals(missing))
                    ? "first end the alarm " + missing + " of the leader, broker " + partition.leader()
                            + ", since no replica can copy a log that lacks its start"
                    : "raise the replication throttle if there is one, " + lookAt(broker, facts);
        }
    };

    /** What two samples show of a replica outside of the ISR, the worst first. Only the last one ends by waiting. */
    private enum Progress {
        NO_LOG,
        STUCK,
        KEPT_OUT,
        CATCHING_UP;

        static Progress of(LaggingReplica replica) {
            if (replica.behind() == LaggingReplica.UNKNOWN) {
                return NO_LOG;
            }
            return replica.isStuck() ? STUCK : replica.isKeptOut() ? KEPT_OUT : CATCHING_UP;
        }
    }

    /** The state of a broker that is not registered. */
    private static String absence(int broker, Facts facts) {
        if (facts.runsOutside(broker)) {
            return "runs but is no member of the cluster";
        }
        return facts.isSilent(broker) ? "hangs, or its machine cannot be reached" : "is down";
    }

    static String revive(int broker, Facts facts) {
        return facts.isSilent(broker)
                ? "look at the machine of broker " + broker
                        + ": if the process is there, end what pauses it, or kill it and start it again"
                : "start broker " + broker;
    }

    private static String lookAt(int broker, Facts facts) {
        return "look " + (facts.alarms(broker).isEmpty() ? "" : "at the alarms and ") + "in the server.log of broker "
                + broker;
    }

    /** Whether the replica is being added by a reassignment: it was not in the ISR before. */
    private static boolean isNew(LaggingReplica replica, Facts facts) {
        var moving = facts.reassignments().get(replica.partition());
        return moving != null && moving.adding().contains(replica.broker());
    }

    /**
     * The under-replicated partitions whose ISR is at the minimum, or below it if {@code above} is negative, grouped by
     * a description of their state. A partition with fewer replicas than the minimum needs all of them.
     */
    private static Map<String, List<TopicPartition>> byMinimum(Facts facts, int above) {
        Map<String, List<TopicPartition>> found = new TreeMap<>();
        facts.partitions().forEach((name, partition) -> {
            int replicas = facts.replicas(name, partition).size();
            int inSync = partition.inSync().size();
            long minimum = Math.min(replicas, facts.settings().ofTopic(name.topic(), "min.insync.replicas", 1));
            boolean matches = above < 0 ? inSync < minimum : inSync == minimum;
            if (matches && inSync < replicas && !partition.isOffline()) {
                String state = inSync + " of " + replicas + " replicas in sync, min.insync.replicas is " + minimum;
                found.computeIfAbsent(state, text -> new ArrayList<>()).add(name);
            }
        });
        return found;
    }
}
