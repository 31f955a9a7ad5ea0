package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The replicas that take no role for one reason, with the alarm that names them. Owned by the store's loop. */
public final class RefusedReplicas {

    private final Alarms alarms;
    private final String name;
    private final String problem;
    private final String remedy;
    private final NavigableSet<TopicPartition> partitions = new TreeSet<>();

    /** @param problem a clause with {@code %s} for the partitions */
    public RefusedReplicas(Alarms alarms, String name, String problem, String remedy) {
        this.alarms = alarms;
        this.name = name;
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Adds or removes a replica. */
    public void set(TopicPartition partition, boolean refused) {
        if (!(refused ? partitions.add(partition) : partitions.remove(partition))) {
            return;
        }
        if (partitions.isEmpty()) {
            alarms.clear(name);
        } else {
            // The names of internal topics sort first, and an operator looks for the others.
            String more = partitions.size() == 1 ? "" : " and " + (partitions.size() - 1) + " more";
            alarms.raise(name, Alarm.Level.WARNING, problem.formatted(partitions.last() + more), remedy);
        }
    }
}
