package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.MoldauCommand;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator looks at a quorum, with Apache's tool and ours, while its voters fail and are replaced. */
@Tag("chaos")
class QuorumToolsIT {
    private final Cluster cluster = Cluster.start(StoreKind.QUORUM, "QuorumTools", broker -> {}, 1, 2, 3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void apachesToolPrintsTheSameAsOurs() {
        cluster.add(BrokerKind.MOLDAU, 4, broker -> {});
        for (String option : List.of("--status", "--replication")) {
            String ours = moldau(0, "kafka-metadata-quorum", "describe", option);
            assertThat(ours).contains("Leader", "Follower", "Observer");
            for (String version : List.of("3.9.2", "4.3.1")) {
                assertThat(withoutProgress(apache(version, option))).as(version).isEqualTo(withoutProgress(ours));
            }
        }
    }

    @Test
    void healthNamesWhatIsWrongAndTheCommandsMendIt() {
        awaitHealth(0, "healthy");

        cluster.broker(3).kill9();
        awaitHealth(1, "moldau quorum remove 3");
        cluster.broker(3)
                .with("log.dirs", cluster.broker(3).data() + "-replaced")
                .start();
        awaitHealth(2, "moldau quorum add 3");
        moldau(0, "quorum", "add", "3");
        awaitHealth(0, "healthy");

        moldau(0, "quorum", "remove", "1");
        assertThat(moldau(1, "quorum", "remove", "1")).contains("is no voter");
        assertThat(moldau(0, "quorum", "status")).contains("0 more of 2 voters");
        cluster.broker(3).kill9();
        awaitHealth(2, "the quorum has no leader");
    }

    private void awaitHealth(int status, String words) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .untilAsserted(
                        () -> assertThat(moldau(status, "cluster", "health")).containsIgnoringCase(words));
    }

    private String moldau(int status, String... command) {
        return MoldauCommand.run(cluster.broker(2).bootstrap(), status, command);
    }

    private String apache(String version, String option) {
        Path directory = cluster.broker(1).directory();
        try (JavaProcess tool = JavaProcess.start(
                "MetadataQuorumCommand",
                directory.resolve(version + option + ".out"),
                List.of(Log4j.errors(directory)),
                ClassPaths.kafkaTools(version),
                List.of(
                        "org.apache.kafka.tools.MetadataQuorumCommand",
                        "--bootstrap-server",
                        cluster.bootstrap(),
                        "describe",
                        option))) {
            assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
            return tool.output();
        }
    }

    /** Replaces the offsets and times, which change between two runs of a tool. */
    private static String withoutProgress(String output) {
        return output.replaceAll("(?<=\t)-?\\d+ *(?=\t)", "N").replaceAll("((?:Watermark|Lag|TimeMs): +)-?\\d+", "$1N");
    }
}
