package io.moldau.cli.preflight;

import io.moldau.admin.ConfigValue;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.health.Check;
import io.moldau.report.health.Facts;
import io.moldau.report.health.Finding;
import io.moldau.report.health.HealthReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/** Whether the cluster can do without the broker for the time of a restart. */
final class RestartChecks {

    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final String OR_ACCEPT = "; or accept the pause with --accept-downtime";

    private RestartChecks() {}

    static void examine(Subject subject, boolean acceptsDowntime, Report report) {
        LiveCluster cluster = subject.cluster();
        if (cluster == null) {
            return;
        }
        Facts facts = cluster.facts();
        for (Finding finding : Check.examine(facts, HealthReport.CHECKS)) {
            report.obstacle(finding.check(), finding.problem(), finding.effect(), finding.remedy());
        }
        if (!facts.reassignments().isEmpty()) {
            report.obstacle(
                    "reassignment",
                    "partitions are moving: "
                            + Check.some(new TreeSet<>(facts.reassignments().keySet())),
                    "a restart holds them up, and the cluster is not in sync until they have moved",
                    "wait until moldau partition reassign --list shows none, or cancel them with --cancel");
        }
        membership(subject, cluster, report);
        // The only broker of a cluster cannot restart without a pause.
        downtime(subject.broker(), facts, acceptsDowntime || cluster.brokers().size() == 1, report);
    }

    private static void membership(Subject subject, LiveCluster cluster, Report report) {
        int id = subject.broker();
        if (subject.file().config() == null) {
            return;
        }
        if (!cluster.brokers().contains(id)) {
            report.obstacle(
                    "broker_id",
                    id < 0
                            ? "neither the file nor its log directories name a broker id"
                            : "the file is of broker " + id + ", but the cluster has "
                                    + LiveCluster.named(cluster.brokers()),
                    "no running broker has this file, so it cannot be compared with one",
                    "start that broker, or correct broker.id, log.dirs or --bootstrap");
        } else if (subject.isBackToKafka() ? cluster.kafkaBrokers().contains(id) : cluster.isMoldau(id)) {
            report.warning(
                    "replaced",
                    "broker " + id + " runs " + subject.successor() + " already",
                    "there is nothing to replace",
                    subject.isBackToKafka()
                            ? "continue with the next broker"
                            : "for the way back, add --back-to-kafka");
        }
    }

    private static void downtime(int broker, Facts facts, boolean isAccepted, Report report) {
        List<TopicPartition> leaderless = new ArrayList<>();
        List<TopicPartition> belowMinimum = new ArrayList<>();
        for (TopicDescription topic : facts.cluster().topics()) {
            ConfigValue setting = facts.settings()
                    .topics()
                    .getOrDefault(topic.name(), Map.of())
                    .get(MIN_IN_SYNC);
            int minimum = setting == null ? 1 : Integer.parseInt(Objects.requireNonNullElse(setting.value(), "1"));
            for (PartitionDescription partition : topic.partitions()) {
                int others = partition.inSync().size() - 1;
                if (partition.inSync().contains(broker) && others < minimum) {
                    (others == 0 ? leaderless : belowMinimum)
                            .add(new TopicPartition(topic.name(), partition.partition()));
                }
            }
        }
        String more = "add in-sync replicas: moldau partition reassign";
        if (!leaderless.isEmpty()) {
            report.add(
                    !isAccepted,
                    "only_replica",
                    named(leaderless) + ": broker " + broker + " has the only in-sync replica",
                    "nothing can be written or read there while it is away",
                    isAccepted ? "choose a time at which clients can wait" : more + OR_ACCEPT);
        }
        if (!belowMinimum.isEmpty()) {
            report.add(
                    !isAccepted,
                    "min_in_sync",
                    named(belowMinimum) + ": without broker " + broker + " there are fewer in-sync replicas than "
                            + MIN_IN_SYNC,
                    "producers with acks=all are refused while it is away",
                    isAccepted
                            ? "choose a time at which clients can wait"
                            : more + "; or lower " + MIN_IN_SYNC + OR_ACCEPT);
        }
    }

    /** The topics of users first: the many partitions of an internal one would hide them. */
    private static String named(List<TopicPartition> partitions) {
        return Report.count(partitions.size(), "partition") + " of "
                + Check.some(partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .sorted(Comparator.comparing(topic -> topic.startsWith("__")))
                        .toList());
    }
}
