package io.moldau.broker.partition;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Lists a job for each partition of one loop that this broker leads while a reassignment adds replicas: only the leader
 * knows how far they have copied. The controller carries the reassignment out. Owned by that loop.
 */
public final class ReassignmentJobs implements RoleObserver {
    private static final long UPDATE_MS = 1_000;

    /** The controller has to authorise the operator, so {@code moldau job cancel} sends its request there. */
    private static final String REFUSAL =
            "only the controller cancels a reassignment: send it AlterPartitionReassignments";

    private final Jobs jobs;
    private final Loop loop;
    private final Supplier<MetadataImage> metadata;
    private final Map<TopicPartition, Reassignment> running = new HashMap<>();

    /** A job, with the attempt of each new replica by its broker. */
    private record Reassignment(Job job, long sizeInBytes, Map<Integer, Attempt> copies) {}

    public ReassignmentJobs(Jobs jobs, Loop loop, Supplier<MetadataImage> metadata) {
        this.jobs = jobs;
        this.loop = loop;
        this.metadata = metadata;
    }

    @Override
    public void onRole(Partition partition) {
        List<Integer> adding = partition.role() instanceof Role.Leader leader ? leader.adding() : List.of();
        Reassignment known = running.get(partition.id());
        if (known != null && !known.copies().keySet().equals(Set.copyOf(adding))) {
            running.remove(partition.id());
            // A broker that no longer leads learns the outcome from the UpdateMetadata request that follows.
            loop.schedule(UPDATE_MS, () -> end(partition.id(), known));
        }
        if (!adding.isEmpty() && !running.containsKey(partition.id())) {
            start(partition, adding);
        }
    }

    private void start(Partition partition, List<Integer> adding) {
        Job job = jobs.start(JobKind.REASSIGNMENT, partition.id().toString(), loop, Cancellation.refused(REFUSAL));
        long size = partition.log().sizeInBytes();
        Map<Integer, Attempt> copies = new TreeMap<>();
        adding.forEach(broker ->
                copies.put(broker, job.addTask("copy to broker " + broker, size).start(broker)));
        Reassignment started = new Reassignment(job, size, copies);
        running.put(partition.id(), started);
        update(partition, started);
    }

    /** The leader knows offsets only, so progress assumes records of equal size. */
    private void update(Partition partition, Reassignment reassignment) {
        if (!reassignment.job().isRunning()) {
            return;
        }
        long start = partition.log().localStartOffset();
        double offsets = (double) Math.max(1, partition.log().endOffset() - start);
        for (FollowerStatus follower : partition.followers()) {
            Attempt copy = reassignment.copies().get(follower.broker());
            if (copy != null) {
                copy.advanceTo(Math.round((follower.endOffset() - start) / offsets * reassignment.sizeInBytes()));
            }
        }
        loop.schedule(UPDATE_MS, () -> update(partition, reassignment));
    }

    private void end(TopicPartition id, Reassignment reassignment) {
        PartitionMetadata now = metadata.get().partition(id.topic(), id.partition());
        Set<Integer> added = reassignment.copies().keySet();
        if (now == null || !now.replicas().containsAll(added)) {
            reassignment.job().cancel("the controller has removed a new replica again");
        } else if (now.isr().containsAll(added)) {
            reassignment.copies().values().forEach(Attempt::succeed);
            reassignment.job().succeed("the replicas are " + StateChanges.ids(now.replicas()));
        } else {
            reassignment.job().cancel("the leader or the target has changed: the reassignment continues as a new job");
        }
    }
}
