package io.moldau.cli.diagnosis;

import static io.moldau.cli.diagnosis.Check.some;
import static io.moldau.cli.diagnosis.Severity.BROKEN;
import static io.moldau.cli.diagnosis.Severity.DEGRADED;

import io.moldau.admin.Probe.Answered;
import io.moldau.cli.Untrusted;
import io.moldau.cli.diagnosis.Facts.LaggingReplica;
import io.moldau.protocol.api.TopicPartition;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The reasons why a cluster is not healthy: something has failed. */
enum HealthCheck implements Check {
    NO_CONTROLLER {
        @Override
        public void examine(Facts facts, Findings findings) {
            if (facts.cluster().controller() < 0) {
                findings.add(
                        BROKEN,
                        "the cluster has no controller",
                        "no partition gets a new leader, and topics cannot be changed",
                        "check that ZooKeeper or the quorum runs and that the brokers reach it: the first that does becomes"
                                + " controller, and each says in its server.log why it does not");
            }
        }
    },
    SEVERAL_CONTROLLERS {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Integer, List<Integer>> namedBy = new TreeMap<>();
            facts.probes().forEach((broker, probe) -> {
                if (probe instanceof Answered answered && answered.controller() != null && answered.controller() >= 0) {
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
            missing.forEach((broker, partitions) -> findings.add(
                    DEGRADED,
                    some(partitions) + ": broker " + broker + " is not in the ISR, it is down",
                    "these partitions have a copy less, and lose the next one sooner",
                    "start broker " + broker + ", or move its replicas to other brokers: moldau partition reassign"));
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
                    (inSync.isEmpty()
                                    ? "every in-sync replica has crashed with its machine: start all brokers that have a"
                                            + " replica, with their disks, and the longest log leads; if one is lost for"
                                            + " good,"
                                    : "bring back broker " + some(inSync)
                                            + " or its disk, which has all records; if they are lost for good,")
                            + " moldau partition elect --unclean makes another replica the leader, and loses the"
                            + " records that it lacks"));
        }
    },
    REPLICA_BEHIND {
        @Override
        public void examine(Facts facts, Findings findings) {
            Map<Integer, List<LaggingReplica>> behind = new TreeMap<>();
            facts.laggingReplicas().stream()
                    .filter(replica -> !isNew(replica, facts))
                    .forEach(replica -> behind.computeIfAbsent(replica.broker(), id -> new ArrayList<>())
                            .add(replica));
            behind.forEach((broker, replicas) -> {
                boolean stuck = replicas.stream().anyMatch(LaggingReplica::isStuck);
                long records =
                        replicas.stream().mapToLong(LaggingReplica::behind).sum();
                findings.add(
                        DEGRADED,
                        some(replicas.stream().map(LaggingReplica::partition).toList()) + ": broker " + broker
                                + " is not in the ISR" + since(replicas)
                                + (records == 0
                                        ? ", it is alive and has just caught up"
                                        : ", it is alive but " + records + " records behind")
                                + (stuck ? " and does not catch up" : ""),
                        "these partitions have a copy less until it has caught up",
                        stuck
                                ? "look in the server.log of broker " + broker + " for errors of its replica fetchers,"
                                        + " and at its disk, its network and replication throttles"
                                : "wait: it catches up");
            });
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
                    .forEach(directory -> findings.add(
                            DEGRADED,
                            "broker " + directory.broker() + " cannot use its log directory " + directory.path(),
                            "the replicas in it are offline",
                            "make room on its volume, mount it or replace it, as the server.log of broker "
                                    + directory.broker()
                                    + " says, and restart the broker: it copies what it lacks from the leaders"));
        }
    },
    STUCK_REASSIGNMENT {
        @Override
        public void examine(Facts facts, Findings findings) {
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
                                            + (stuck ? "copies no records" : "is down"),
                                    "the reassignment does not end, and other changes of the partition wait for it",
                                    (stuck ? "raise the replication throttle" : "start broker " + broker)
                                            + ", or cancel the move: moldau partition reassign --cancel");
                        }
                    }));
        }
    };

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
