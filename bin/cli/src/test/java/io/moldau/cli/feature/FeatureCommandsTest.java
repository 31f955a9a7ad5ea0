package io.moldau.cli.feature;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.cli.cluster.ClusterStatus;
import io.moldau.cli.kafka.KafkaFeatures;
import io.moldau.report.FakeAdmin;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class FeatureCommandsTest {

    private final FakeAdmin admin = new FakeAdmin();

    /** What a command prints, with single spaces; Kafka's tool unless the first word is a verb of Moldau's. */
    private String run(int exitCode, String line) {
        String[] words = line.split(" ", -1);
        String[] arguments = Arrays.copyOfRange(words, 1, words.length);
        FakeConsole console = new FakeConsole();
        int exited = switch (words[0]) {
            case "list" -> console.run(c -> new FeatureList(c, settings -> admin), arguments);
            case "raise" -> console.run(c -> new FeatureChange.Raise(c, settings -> admin), arguments);
            case "lower" -> console.run(c -> new FeatureChange.Lower(c, settings -> admin), arguments);
            case "status" -> console.run(c -> new ClusterStatus(c, settings -> admin), arguments);
            default -> console.run(c -> new KafkaFeatures(c, settings -> admin), words);
        };
        assertThat(exited).as(console.err()).isEqualTo(exitCode);
        return (console.out() + console.err()).replaceAll(" +", " ").strip();
    }

    @Test
    void withoutALevelRaiseTakesTheHighestAndLowerTurnsOff() {
        assertThat(run(0, "raise transaction.version --dry-run"))
                .isEqualTo("Would raise transaction.version from 0 to 2.");
        assertThat(run(0, "status")).doesNotContain("transaction.version");
        assertThat(run(0, "raise transaction.version")).startsWith("Raised transaction.version from 0 to 2.");
        assertThat(run(0, "status")).endsWith("Feature transaction.version has level 2");
        admin.features.kafka.add(3);
        assertThat(run(0, "list")).endsWith("transaction.version 2 0 2 3");
        assertThat(run(0, "lower transaction.version 1")).startsWith("Lowered transaction.version from 2 to 1.");
        run(0, "lower transaction.version");
        assertThat(admin.features.stored).isZero();
    }

    @Test
    void aDryRunWarnsOfConsumersThatWouldFail() {
        admin.features.name = "group.version";
        assertThat(run(0, "raise group.version 1 --dry-run")).isEqualTo("Would raise group.version from 0 to 1.");
        admin.features.stored = 1;

        assertThat(run(0, "lower group.version --dry-run")).contains("group.protocol=consumer would fail");
        assertThat(admin.features.stored).isOne();
    }

    @Test
    void aRefusalNamesItsCause() {
        assertThat(run(1, "raise transactions")).contains("no feature transactions", "know transaction.version");
        assertThat(run(1, "raise transaction.version 3")).contains("cannot raise transaction.version to 3: refused");
        assertThat(run(1, "upgrade --feature transaction.version")).contains("NAME=LEVEL");
        assertThat(run(1, "upgrade --feature transaction.version=1 --feature transaction.version=2"))
                .contains("more than once");
        assertThat(run(1, "disable")).contains("at least one feature to disable");
        assertThat(admin.features.stored).isZero();
    }

    @Test
    void kafkasToolPrintsKafkasLines() {
        assertThat(run(0, "upgrade --feature transaction.version=2 --dry-run"))
                .isEqualTo("transaction.version can be upgraded to 2.");
        assertThat(admin.features.stored).isZero();
        assertThat(run(1, "upgrade --feature transaction.version=2 --feature other=1"))
                .contains(
                        "Could not upgrade other to 1. refused\ntransaction.version was upgraded to 2.",
                        "1 out of 2 operation(s) failed.");
        assertThat(run(0, "describe"))
                .isEqualTo("Feature: transaction.version\tSupportedMinVersion: 0\tSupportedMaxVersion: 2"
                        + "\tFinalizedVersionLevel: 2\tEpoch: 7");
        assertThat(run(0, "downgrade --unsafe --feature transaction.version=1"))
                .isEqualTo("transaction.version was downgraded to 1.");
        assertThat(run(0, "disable --feature transaction.version")).isEqualTo("transaction.version was disabled.");
        assertThat(admin.features.stored).isZero();
    }
}
