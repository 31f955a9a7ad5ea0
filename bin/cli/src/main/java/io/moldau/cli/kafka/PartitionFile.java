package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.PlanFile;
import io.moldau.protocol.api.TopicPartition;
import java.nio.file.Path;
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
     * @throws Failure if the file has another format
     */
    static Map<TopicPartition, Long> read(String file, @Nullable String field, Console console) {
        String example = "{\"partitions\":[{\"topic\":\"orders\",\"partition\":0"
                + (field == null ? "" : ",\"" + field + "\":1") + "}]}";
        Map<TopicPartition, Long> found = new TreeMap<>();
        for (PlanFile.Entry entry : PlanFile.read(Path.of(file), "partitions", example, console::warn)) {
            var partition = new TopicPartition(entry.text("topic"), entry.integer("partition"));
            if (found.put(partition, field == null ? 0 : entry.longInteger(field)) != null) {
                throw new Failure(entry.place() + ": the file names " + partition + " twice");
            }
        }
        return found;
    }
}
