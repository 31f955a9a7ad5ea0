package io.moldau.cli.placement;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.PlanFile;
import io.moldau.cli.placement.LogDirMoves.Replica;
import io.moldau.protocol.api.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file of {@code kafka-reassign-partitions.sh --reassignment-json-file}.
 *
 * @param targets the brokers of each partition, the preferred leader first
 * @param logDirs the log directory of each replica for which the file does not say {@code any}
 */
public record ReassignmentFile(Map<TopicPartition, List<Integer>> targets, SortedMap<Replica, String> logDirs) {

    private static final String EXAMPLE =
            "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,2,3]}]}";

    /**
     * Reads a file.
     *
     * @throws Failure if the file has another format
     */
    public static ReassignmentFile read(Path file, Console console) {
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        SortedMap<Replica, String> logDirs = new TreeMap<>();
        for (PlanFile.Entry entry : PlanFile.read(file, "partitions", EXAMPLE, console::warn)) {
            var id = new TopicPartition(entry.text("topic"), entry.integer("partition"));
            List<Integer> brokers = brokers(entry);
            if (targets.put(id, brokers) != null) {
                throw new Failure(entry.place() + ": the file names " + id + " twice");
            }
            if (entry.fields().containsKey("log_dirs")) {
                addLogDirs(id, brokers, entry, logDirs);
            }
        }
        return new ReassignmentFile(targets, logDirs);
    }

    private static void addLogDirs(
            TopicPartition id, List<Integer> brokers, PlanFile.Entry entry, Map<Replica, String> logDirs) {
        if (!(entry.fields().get("log_dirs") instanceof List<?> directories
                && directories.size() == brokers.size()
                && directories.stream().allMatch(String.class::isInstance))) {
            throw new Failure(entry.place() + ": log_dirs of " + id
                    + " must have a path or \"any\" for each of the replicas " + brokers);
        }
        for (int i = 0; i < brokers.size(); i++) {
            if (!"any".equals(directories.get(i))) {
                logDirs.put(new Replica(brokers.get(i), id), (String) directories.get(i));
            }
        }
    }

    private static List<Integer> brokers(PlanFile.Entry entry) {
        if (!(entry.fields().get("replicas") instanceof List<?> replicas)) {
            throw entry.lacks("replicas", "a list of broker ids");
        }
        for (Object id : replicas) {
            if (!(id instanceof Integer)) {
                throw entry.lacks("replicas", "a list of broker ids" + PlanFile.Entry.remedyFor(id));
            }
        }
        return replicas.stream().map(Integer.class::cast).toList();
    }
}
