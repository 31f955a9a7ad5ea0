package io.moldau.cli.remote;

import io.moldau.admin.Admin;
import io.moldau.admin.ElectionPlan;
import io.moldau.admin.Futures;
import io.moldau.admin.StrayAdmin;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import java.util.TreeMap;

/**
 * Gives leaders to partitions of which no disk has a record. By themselves the brokers wait, because empty disks may be
 * volumes that are not mounted. A tiered partition then continues where the bucket ends, and any other begins anew.
 */
record LostPartitions(Admin admin, boolean dryRun, Results results) {
    private static final String KIND = "leaders";

    void appointLeaders(TopicDescription topic) {
        Map<TopicPartition, PartitionDescription> offline = new TreeMap<>();
        topic.partitions().stream()
                .filter(PartitionDescription::isOffline)
                .forEach(each -> offline.put(new TopicPartition(topic.name(), each.partition()), each));
        if (offline.isEmpty()) {
            return;
        }
        Map<TopicPartition, ElectionPlan> plans =
                Futures.await(admin.partitions().planUncleanElection(offline.keySet()));
        int appointed = 0;
        for (Map.Entry<TopicPartition, PartitionDescription> each : offline.entrySet()) {
            ElectionPlan plan = plans.get(each.getKey());
            if (plan == null || plan.candidates().isEmpty()) {
                continue; // it has got a leader meanwhile
            } else if (!plan.candidates().stream().allMatch(LostPartitions::isEmpty)) {
                results.refused(
                        KIND,
                        each.getKey().toString(),
                        "a replica may have records: start its broker, or see moldau partition elect --unclean");
                continue;
            }
            appointed++;
            if (!dryRun) {
                var state = new StrayAdmin.Suspended(
                        each.getKey(), topic.id(), each.getValue().leaderEpoch());
                Futures.await(admin.strays().appoint(each.getValue().replicas().get(0), state));
            }
        }
        if (appointed > 0) {
            results.restored(
                    KIND, topic.name(), Results.count(appointed, "partition") + " of which no disk has a record");
        }
    }

    private static boolean isEmpty(ElectionPlan.Candidate replica) {
        return replica.status() == ElectionPlan.Status.NO_LOG
                || (replica.status() == ElectionPlan.Status.HAS_LOG && replica.endOffset() == 0);
    }
}
