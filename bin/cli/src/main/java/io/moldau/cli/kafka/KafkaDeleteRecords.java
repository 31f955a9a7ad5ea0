package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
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
        int[] failed = new int[1];
        console.out().println("Executing records delete operation");
        console.out().println("Records delete operation completed:");
        PartitionFile.read(file, "offset").forEach((partition, offset) -> {
            String result;
            try {
                result = "low_watermark: " + Futures.await(admin.logs().deleteRecords(partition, offset));
            } catch (ApiException e) {
                result = "error: " + ErrorNames.describe(e);
                failed[0]++;
            }
            console.out().println("partition: " + partition + "\t" + result);
        });
        if (failed[0] > 0) {
            throw new Failure("no records were deleted in " + failed[0] + " partitions");
        }
        return 0;
    }
}
