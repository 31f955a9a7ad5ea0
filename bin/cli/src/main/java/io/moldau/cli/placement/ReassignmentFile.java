package io.moldau.cli.placement;

import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the file of {@code kafka-reassign-partitions.sh --reassignment-json-file}. */
public final class ReassignmentFile {

    private static final String EXAMPLE =
            "{\"version\":1,\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"replicas\":[1,2,3]}]}";

    private ReassignmentFile() {}

    /**
     * The brokers of each partition, the preferred leader first.
     *
     * @throws Failure if the file is missing or has another format
     */
    public static Map<TopicPartition, List<Integer>> read(Path file) throws IOException {
        Object document;
        try {
            document = Json.read(Files.readString(file));
        } catch (NoSuchFileException e) {
            throw new Failure("there is no file " + file, e);
        } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
            throw new Failure(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        if (document instanceof Map<?, ?> map && map.get("partitions") instanceof List<?> partitions) {
            for (Object each : partitions) {
                if (!(each instanceof Map<?, ?> entry
                        && entry.get("topic") instanceof String topic
                        && entry.get("partition") instanceof Integer partition
                        && entry.get("replicas") instanceof List<?> replicas)) {
                    throw malformed(file);
                }
                if (entry.get("log_dirs") instanceof List<?> directories
                        && directories.stream().anyMatch(directory -> !"any".equals(directory))) {
                    throw new Failure(file + " chooses log directories, which is not supported: use \"any\"");
                }
                if (targets.put(new TopicPartition(topic, partition), brokers(replicas, file)) != null) {
                    throw new Failure(file + " names " + topic + "-" + partition + " twice");
                }
            }
        }
        if (targets.isEmpty()) {
            throw malformed(file);
        }
        return targets;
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
