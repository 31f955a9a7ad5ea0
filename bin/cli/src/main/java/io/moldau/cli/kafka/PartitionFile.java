package io.moldau.cli.kafka;

import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The JSON file in which some of Kafka's tools take a list of partitions. */
final class PartitionFile {

    private PartitionFile() {}

    /**
     * The partitions, and a number for each.
     *
     * @param field the name of the number; null for 0
     * @throws Failure if the file is missing or has another format
     */
    static Map<TopicPartition, Long> read(String file, @Nullable String field) {
        Map<TopicPartition, Long> found = new TreeMap<>();
        try {
            if (Json.read(Files.readString(Path.of(file))) instanceof Map<?, ?> document
                    && document.get("partitions") instanceof List<?> partitions) {
                for (Object each : partitions) {
                    if (!(each instanceof Map<?, ?> entry
                            && entry.get("topic") instanceof String topic
                            && entry.get("partition") instanceof Integer partition
                            && (field == null || entry.get(field) instanceof Number))) {
                        throw malformed(file, field);
                    }
                    Number number = field != null && entry.get(field) instanceof Number value ? value : 0;
                    if (found.put(new TopicPartition(topic, partition), number.longValue()) != null) {
                        throw new Failure(file + " names " + topic + "-" + partition + " twice");
                    }
                }
            }
        } catch (IOException e) {
            throw new Failure("cannot read " + file + ": " + e, e);
        }
        if (found.isEmpty()) {
            throw malformed(file, field);
        }
        return found;
    }

    private static Failure malformed(String file, @Nullable String field) {
        return new Failure(file + " does not have the form {\"partitions\":[{\"topic\":\"orders\",\"partition\":0"
                + (field == null ? "" : ",\"" + field + "\":1") + "}]}");
    }
}
