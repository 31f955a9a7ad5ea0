package io.moldau.report.health;

import static io.moldau.report.health.Check.some;
import static io.moldau.report.health.Severity.BROKEN;
import static io.moldau.report.health.Severity.DEGRADED;
import static io.moldau.report.health.Severity.RISK;

import io.moldau.admin.TopicDescription;
import java.util.List;
import java.util.Objects;

/** Finds nodes in ZooKeeper that contradict each other or the cluster. */
enum ZooKeeperCheck implements Check {
    STRAY_PARTITION {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            if (!zooKeeper.strayPartitions().isEmpty()) {
                findings.add(
                        RISK,
                        "ZooKeeper has the state of partitions that their topics do not have: "
                                + some(zooKeeper.strayPartitions()),
                        "a deletion was interrupted, or a tool has rewritten the topic's node; if the partition is created again, it begins with an old leader",
                        "if the topic should have these partitions, put their assignment back into its node;"
                                + " if not, delete the nodes /brokers/topics/<topic>/partitions/<partition> with zookeeper-shell");
            }
        }
    },
    DELETION_LEFT {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            List<String> topics = facts.cluster().topics().stream()
                    .map(TopicDescription::name)
                    .toList();
            zooKeeper.deletions().forEach((topic, ageMs) -> {
                if (ageMs > MAX_DELETION_MS) {
                    boolean exists = topics.contains(topic);
                    findings.add(
                            DEGRADED,
                            "topic " + topic + " has been marked for deletion for " + ageMs / 60_000 + " minutes"
                                    + (exists ? "" : ", and does not exist"),
                            "a topic of that name cannot be created",
                            exists
                                    ? "start the brokers with its replicas: the deletion waits for them; for one that is"
                                            + " gone for good, start an empty broker with its id"
                                    : "delete the node /admin/delete_topics/" + topic + " with zookeeper-shell");
                }
            });
        }
    },
    REASSIGNMENT_LEFT {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            if (zooKeeper.reassignment() != null && facts.reassignments().isEmpty()) {
                findings.add(
                        DEGRADED,
                        "ZooKeeper has the node /admin/reassign_partitions, but no partition is moving: "
                                + some(zooKeeper.reassignment()),
                        "old tools refuse to begin another reassignment",
                        "delete the node with zookeeper-shell, then begin the reassignment again if it is still wanted:"
                                + " moldau partition reassign");
            }
        }
    },
    DEAD_REGISTRATION {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            zooKeeper.registrations().forEach((broker, registration) -> {
                if (!registration.ephemeral()) {
                    findings.add(
                            BROKEN,
                            "broker " + broker + " is registered in ZooKeeper, but not by a session of its own: the"
                                    + " node stays when its process ends",
                            "the controller still gives it partitions to lead, and the broker cannot register again",
                            "delete /brokers/ids/" + broker + " with zookeeper-shell, then start the broker again");
                }
            });
        }
    },
    CONTROLLER_EPOCH {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            Integer epoch = zooKeeper.controllerEpoch();
            if (epoch == null || epoch < zooKeeper.lastControllerEpoch()) {
                findings.add(
                        BROKEN,
                        "/controller_epoch in ZooKeeper is " + Objects.requireNonNullElse(epoch, "missing or no number")
                                + ", but a controller of epoch " + zooKeeper.lastControllerEpoch() + " has existed",
                        "brokers refuse the requests of a controller with a lower epoch than the last",
                        "write a higher number to it with zookeeper-shell, and delete /controller: the next controller"
                                + " continues from there");
            }
        }
    },
    CLOCK_AGAINST_ZOOKEEPER {
        @Override
        void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings) {
            zooKeeper.registrations().forEach((broker, registration) -> {
                // A broker may re-register with its start time, so an old timestamp does not prove a slow clock.
                if (registration.aheadMs() > MAX_SKEW_MS) {
                    findings.add(
                            DEGRADED,
                            "when broker " + broker + " registered, its clock was " + registration.aheadMs() / 1000
                                    + " s ahead of ZooKeeper's",
                            "retention and lookups by time go by the timestamps of different clocks",
                            "run an NTP client, such as chrony, on both machines");
                }
            });
        }
    };

    private static final long MAX_DELETION_MS = 5 * 60_000;

    /** The registration may wait that long for ZooKeeper. */
    private static final long MAX_SKEW_MS = 10_000;

    abstract void examine(ZooKeeperFacts zooKeeper, Facts facts, Findings findings);

    @Override
    public void examine(Facts facts, Findings findings) {
        if (facts.zooKeeper() != null) {
            examine(facts.zooKeeper(), facts, findings);
        }
    }
}
