package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kafka-cluster cluster-id}. */
@Command(description = "Prints the id of the cluster, with the options of Kafka's tool.")
public final class KafkaCluster extends KafkaCommand {

    @Parameters(paramLabel = "cluster-id", description = "What to print")
    private String action = "";

    @Option(
            names = {"-c", "--config"},
            paramLabel = "<file>",
            description = "A file of client properties")
    private @Nullable String clientFile;

    /** A command that writes to {@code console}. */
    public KafkaCluster(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void addTo(Map<String, String> properties, Console console) {
        read(clientFile, console).forEach(properties::putIfAbsent);
    }

    @Override
    int run(Admin admin, Console console) {
        if (!action.equals("cluster-id")) {
            throw new Failure(action + " is not supported, only cluster-id: brokers register themselves");
        }
        String id = Futures.await(admin.cluster()).id();
        console.out()
                .println(
                        id == null
                                ? "No cluster ID found. The Kafka version is probably too old."
                                : "Cluster ID: " + id);
        return 0;
    }
}
