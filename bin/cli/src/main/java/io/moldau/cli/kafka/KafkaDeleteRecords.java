package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-delete-records}. */
@Command(description = "Deletes the oldest records of partitions, with the options of Kafka's tool.")
public final class KafkaDeleteRecords extends KafkaCommand {

    @Option(
            names = "--offset-json-file",
            required = true,
            paramLabel = "<file>",
            description = "The first offset to keep in each partition, or -1 to delete all records:"
                    + " {\"partitions\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":1}]}")
    private String file = "";

    /** A command that writes to {@code console}. */
    public KafkaDeleteRecords(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        int failed = 0;
        Map<TopicPartition, Long> offsets = PartitionFile.read(file, "offset", console);
        console.out().println("Executing records delete operation");
        TopicPartition first = offsets.keySet().iterator().next();
        for (Map.Entry<TopicPartition, Long> offset : offsets.entrySet()) {
            TopicPartition partition = offset.getKey();
            String result;
            try {
                result = "low_watermark: " + Futures.await(admin.logs().deleteRecords(partition, offset.getValue()));
            } catch (ApiException e) {
                result = "error: " + ErrorNames.describe(e);
                failed++;
            }
            // The heading waits for the first answer: nothing is "completed" if the cluster cannot be reached.
            if (partition.equals(first)) {
                console.out().println("Records delete operation completed:");
            }
            console.out().println("partition: " + partition + "\t" + result);
        }
        if (failed > 0) {
            throw new Failure("no records were deleted in " + failed + " partitions");
        }
        return 0;
    }
}
