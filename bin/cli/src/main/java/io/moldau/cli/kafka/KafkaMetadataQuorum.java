package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.QuorumDescription;
import io.moldau.admin.QuorumDescription.Replica;
import io.moldau.cli.cluster.QuorumDescribe;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kafka-metadata-quorum describe}. */
@Command(description = "Describes the quorum, with the options of Kafka's tool.")
public final class KafkaMetadataQuorum extends KafkaCommand {
    @Parameters(paramLabel = "describe", description = "What to do")
    private String action = "";

    @Mixin
    private ControllerOption controller = new ControllerOption();

    @Option(names = "--status", description = "Print a summary")
    private boolean status;

    @Option(names = "--replication", description = "Print a row for each voter and observer")
    private boolean replication;

    @Option(names = "--human-readable", description = "With --replication: print ages in place of timestamps")
    private boolean ages;

    private final InstantSource clock;

    /** A command that writes to {@code console}. */
    public KafkaMetadataQuorum(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    void addTo(Map<String, String> properties, Console console) {
        controller.addTo(properties);
    }

    @Override
    int run(Admin admin, Console console) {
        if (!action.equals("describe")) {
            throw new Failure(
                    action + " is not supported, only describe: change the voters with moldau quorum add or remove");
        } else if (status == replication || (status && ages)) {
            throw new Failure("describe needs either --status, or --replication with or without --human-readable");
        }
        if (status && printSingleNode(admin, console.out())) {
            return 0;
        }
        QuorumDescription quorum = QuorumDescribe.require(admin);
        if (status) {
            printStatus(String.valueOf(Futures.await(admin.cluster()).id()), quorum, console.out());
        } else {
            Columns table = Columns.tabbed(
                    "NodeId",
                    "DirectoryId",
                    "LogEndOffset",
                    "Lag",
                    "LastFetchTimestamp",
                    "LastCaughtUpTimestamp",
                    "Status");
            for (Replica each : quorum.replicas()) {
                table.row(
                        each.id(),
                        each.directoryId(),
                        each.endOffset(),
                        quorum.lag(each),
                        time(each.lastFetchMs()),
                        time(each.lastCaughtUpMs()),
                        quorum.role(each));
            }
            table.print(console.out());
        }
        return 0;
    }

    /** Health checks ask this of a single KRaft node, whose place a broker with its own ZooKeeper takes. It has no log to show. */
    private static boolean printSingleNode(Admin admin, PrintStream out) {
        var cluster = Futures.await(admin.cluster());
        if (cluster.brokers().size() != 1
                || cluster.controller() < 0
                || Futures.await(admin.metadataStore().quorum()).isPresent()
                || Futures.await(admin.configs().describe(ConfigResource.broker(cluster.controller()))).stream()
                        .anyMatch(each -> each.name().equals("zookeeper.connect") && each.value() != null)) {
            return false;
        }
        out.printf("%-24s%s%n", "ClusterId:", cluster.id());
        out.printf("%-24s%s%n", "LeaderId:", cluster.controller());
        return true;
    }

    private String time(long wallMs) {
        return ages && wallMs >= 0 ? (clock.millis() - wallMs) + " ms ago" : Long.toString(wallMs);
    }

    private static void printStatus(String clusterId, QuorumDescription quorum, PrintStream out) {
        Replica last = Collections.min(quorum.voters(), Comparator.comparingLong(Replica::endOffset));
        Map<String, Object> lines = new LinkedHashMap<>();
        lines.put("ClusterId", clusterId);
        lines.put("LeaderId", quorum.leader().id());
        lines.put("LeaderEpoch", quorum.term());
        lines.put("HighWatermark", quorum.highWatermark());
        lines.put("MaxFollowerLag", quorum.lag(last));
        lines.put(
                "MaxFollowerLagTimeMs",
                last.lastCaughtUpMs() < 0 ? -1 : quorum.leader().lastCaughtUpMs() - last.lastCaughtUpMs());
        lines.put(
                "CurrentVoters",
                quorum.voters().stream().map(KafkaMetadataQuorum::json).toList());
        lines.put(
                "CurrentObservers",
                quorum.observers().stream().map(KafkaMetadataQuorum::json).toList());
        lines.forEach((name, value) -> out.printf("%-24s%s%n", name + ":", value));
    }

    private static String json(Replica replica) {
        String endpoints = replica.endpoints().isEmpty()
                ? ""
                : ", \"endpoints\": [\"" + String.join("\", \"", replica.endpoints()) + "\"]";
        return "{\"id\": " + replica.id() + ", \"directoryId\": \"" + replica.directoryId() + "\"" + endpoints + "}";
    }
}
