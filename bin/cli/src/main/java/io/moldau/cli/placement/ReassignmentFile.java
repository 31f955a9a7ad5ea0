package io.moldau.cli.placement;

import io.moldau.cli.common.Failure;
import io.moldau.cli.placement.LogDirMoves.Replica;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
     * @throws Failure if the file is missing or has another format
     */
    public static ReassignmentFile read(Path file) throws IOException {
        Object document;
        try {
            document = Json.read(Files.readString(file));
        } catch (NoSuchFileException e) {
            throw new Failure("there is no file " + file, e);
        } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
            throw new Failure(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        SortedMap<Replica, String> logDirs = new TreeMap<>();
        if (document instanceof Map<?, ?> map && map.get("partitions") instanceof List<?> partitions) {
            for (Object each : partitions) {
                if (!(each instanceof Map<?, ?> entry
                        && entry.get("topic") instanceof String topic
                        && entry.get("partition") instanceof Integer partition
                        && entry.get("replicas") instanceof List<?> replicas)) {
                    throw malformed(file);
                }
                var id = new TopicPartition(topic, partition);
                List<Integer> brokers = brokers(replicas, file);
                if (targets.put(id, brokers) != null) {
                    throw new Failure(file + " names " + id + " twice");
                }
                if (entry.containsKey("log_dirs")) {
                    addLogDirs(id, brokers, entry.get("log_dirs"), logDirs, file);
                }
            }
        }
        if (targets.isEmpty()) {
            throw malformed(file);
        }
        return new ReassignmentFile(targets, logDirs);
    }

    private static void addLogDirs(
            TopicPartition id, List<Integer> brokers, @Nullable Object named, Map<Replica, String> logDirs, Path file) {
        if (!(named instanceof List<?> directories
                && directories.size() == brokers.size()
                && directories.stream().allMatch(String.class::isInstance))) {
            throw new Failure(
                    file + ": log_dirs of " + id + " must have a path or \"any\" for each of the replicas " + brokers);
        }
        for (int i = 0; i < brokers.size(); i++) {
            if (!"any".equals(directories.get(i))) {
                logDirs.put(new Replica(brokers.get(i), id), (String) directories.get(i));
            }
        }
    }

    private static List<Integer> brokers(List<?> replicas, Path file) {
        List<Integer> brokers = new ArrayList<>();
        for (Object replica : replicas) {
            if (!(replica instanceof Integer id)) {
                throw malformed(file);
            }
            brokers.add(id);
        }
        return brokers;
    }

    private static Failure malformed(Path file) {
        return new Failure(file + " does not have the form " + EXAMPLE);
    }
}
