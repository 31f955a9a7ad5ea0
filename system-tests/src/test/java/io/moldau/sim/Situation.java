package io.moldau.sim;

import static io.moldau.sim.SmallCluster.ID;

import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.sim.check.AcknowledgedRecords.Owed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes a {@link SmallCluster} without the ids of its brokers and without the numbers of its records and epochs.
 * Sequences that lead to one situation, as steps that commute do, are taken to have the same continuations.
 */
final class Situation {

    /** These follow, after a while, from what the description has anyway. */
    private static final Set<String> LATE_ALARMS =
            Set.of("stray-logs", "bucket-failing", "bucket-lacks-records", "bucket-descriptions");

    private Situation() {}

    static String of(Operations operations) {
        SmallCluster cluster = operations.cluster();
        World world = cluster.world();
        List<SimNode> nodes = new ArrayList<>(world.brokers());
        nodes.sort(Comparator.comparing(node -> roleOf(cluster, node)));
        List<String> parts = new ArrayList<>();
        nodes.forEach(node -> parts.add(roleOf(cluster, node)));
        parts.add(new TreeSet<>(world.store().settings(ID.topic()).keySet()).toString());
        parts.add(operations.traces());
        Set<String> copies = new TreeSet<>();
        long next = 0;
        for (Owed record : world.records().owed()) {
            if (!record.isDestroyed()) {
                copies.add(copiesOf(record, nodes) + (record.offset() < next ? " at a used offset" : ""));
                next = Math.max(next, record.offset() + 1);
            } else if (!operations.isWrittenOff(record)) {
                copies.add("destroyed");
            }
        }
        parts.addAll(copies);
        return cluster.shape() + " " + parts;
    }

    private static String roleOf(SmallCluster cluster, SimNode node) {
        return (node.equals(cluster.lastLeader()) ? cluster.leader().isPresent() ? "leads" : "led" : "other")
                + (cluster.replicas().contains(node) ? " replica" : "")
                + (cluster.world().store().inSync(ID).contains(node.id()) ? " in-sync" : "")
                + (node.id() > cluster.shape().replicas ? " new" : "")
                + (node.disk().exists(ID + "/" + TierFile.NAME) ? " tiered" : "")
                + (node.isRunning() ? lastingAlarms(node) : " down");
    }

    private static List<String> lastingAlarms(SimNode node) {
        return node.alarms().raised().stream()
                .map(Alarm::name)
                .filter(name -> !LATE_ALARMS.contains(name))
                .toList();
    }

    /** Which logs, strays and manifests have a record. */
    private static String copiesOf(Owed record, List<SimNode> nodes) {
        TreeSet<String> copies = new TreeSet<>();
        for (String place : record.places()) {
            int holder = -1;
            for (int number = 0; number < nodes.size(); number++) {
                holder = place.startsWith(nodes.get(number).host() + ":") ? number : holder;
            }
            copies.add((holder < 0 ? "bucket" : Objects.toString(holder)) + (place.endsWith("stray") ? " stray" : ""));
        }
        return copies.toString();
    }
}
