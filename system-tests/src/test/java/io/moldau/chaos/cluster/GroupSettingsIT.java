package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The settings of groups and subscriptions through the life of a cluster. */
@Tag("chaos")
class GroupSettingsIT {

    private static final String GROUP = "--group=../a group/ž";
    private static final String KEY = "consumer.session.timeout.ms";

    @Test
    void theyOutliveAKafkaBrokerAMigrationAndARestore() {
        try (Cluster cluster = Cluster.start("GroupSettings", broker -> {}, 1)) {
            BrokerProcess moldau = cluster.broker(1);
            String at = moldau.bootstrap();
            set(at, 50_000);
            MoldauCommand.run(at, 0, "config", "set", "--subscription=s", "metrics=app.");

            BrokerProcess kafka = cluster.add(BrokerKind.KAFKA, 2, broker -> {});
            assertThat(MoldauCommand.run(at, 1, "config", "set", GROUP, KEY + "=51000"))
                    .containsAnyOf("every broker is Moldau", "Unknown resource type");
            kafka.stop();
            assertThat(kafka.output()).doesNotContain("group_configs", "client_metrics", "change notification");
            expect(at, 50_000);

            moldau.stop();
            moldau.with("quorum.voters", "1@" + at).start();
            eventually(() -> MoldauCommand.run(at, 0, "migrate", "--to", "quorum"));
            expect(at, 50_000);
            set(at, 52_000);
            String backup = moldau.directory().resolve("backup").toString();
            MoldauCommand.run(at, 0, "metadata", "backup", backup);
            set(at, 53_000);
            moldau.stop();
            moldau.without("zookeeper.connect").start();
            expect(at, 53_000);

            moldau.stop();
            String properties = moldau.directory().resolve("server.properties").toString();
            MoldauCommand.run(0, List.of("metadata", "restore", backup, properties, "--execute"));
            moldau.start();
            expect(at, 52_000);
            assertThat(MoldauCommand.run(at, 0, "config", "get", "--subscription=s"))
                    .contains("app.");
        }
    }

    private static void set(String bootstrap, int ms) {
        eventually(() -> MoldauCommand.run(bootstrap, 0, "config", "set", GROUP, KEY + "=" + ms));
    }

    private static void expect(String bootstrap, int ms) {
        eventually(() -> assertThat(MoldauCommand.run(bootstrap, 0, "config", "get", GROUP))
                .contains(Integer.toString(ms)));
    }

    private static void eventually(Runnable assertion) {
        Awaitility.await().atMost(Limits.HANG).untilAsserted(assertion::run);
    }
}
