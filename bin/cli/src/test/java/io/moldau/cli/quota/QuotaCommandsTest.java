package io.moldau.cli.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.cli.kafka.KafkaConfigs;
import io.moldau.report.FakeAdmin;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class QuotaCommandsTest {

    private final FakeAdmin admin = new FakeAdmin();

    /** What a command prints, with single spaces. */
    private String run(int exitCode, String line) {
        String[] words = line.split(" ", -1);
        FakeConsole console = new FakeConsole();
        String[] arguments = Arrays.copyOfRange(words, 1, words.length);
        int exited = switch (words[0]) {
            case "set" -> console.run(c -> new QuotaSet(c, settings -> admin), arguments);
            case "list" -> console.run(c -> new QuotaList(c, settings -> admin), arguments);
            case "delete" -> console.run(c -> new QuotaDelete(c, settings -> admin), arguments);
            default -> console.run(c -> new KafkaConfigs(c, settings -> admin), words);
        };
        assertThat(exited).as(console.err()).isEqualTo(exitCode);
        return (console.out() + console.err()).replaceAll(" +", " ").strip();
    }

    @Test
    void listsTheQuotaOfEachTypeThatAppliesToAClient() {
        run(0, "set --client-defaults producer_byte_rate=111 request_percentage=2.5");
        run(0, "set --user alice producer_byte_rate=20000000");
        assertThat(run(0, "list")).contains("111", "20000000");
        assertThat(run(0, "list --user alice --client app"))
                .contains("20000000", "2.5")
                .doesNotContain("111");
        run(0, "delete --user alice");
        assertThat(run(0, "list --user alice")).contains("111");
    }

    @Test
    void explainsBadInputAndChangesNothing() {
        assertThat(run(1, "set --ip-defaults producer_byte_rate=1")).contains("connection_creation_rate");
        assertThat(run(1, "set --user a producer_byte_rate=1 request_percentage=x"))
                .contains("must be a number");
        assertThat(run(1, "set --user  producer_byte_rate=1")).contains("with a name");
        assertThat(run(1, "delete --user a")).contains("has no quotas");
        assertThat(run(1, "--alter --user a --add-config SCRAM-SHA-256=[pasword=s3cret]"))
                .doesNotContain("s3cret");
        run(1, "--alter --user a --add-config SCRAM-SHA-256=[password=x],producer_byte_rate=1");
        assertThat(run(0, "--describe --entity-type users")).isEmpty();
    }

    @Test
    void kafkaConfigsPairsTypesAndNamesInTheirOrder() {
        assertThat(run(
                        0,
                        "--alter --entity-type users --entity-default --entity-type clients --entity-name app"
                                + " --add-config producer_byte_rate=5"))
                .isEqualTo("Completed updating default config for users in the cluster.");
        run(0, "--alter --user a --add-config SCRAM-SHA-512=[iterations=8192,password=x]");
        assertThat(run(0, "--describe --user-defaults --client app"))
                .isEqualTo("Quota configs for the default user-principal, client-id 'app' are producer_byte_rate=5.0");
        assertThat(run(0, "--describe --entity-type users"))
                .isEqualTo("SCRAM credential configs for user-principal 'a' are SCRAM-SHA-512=iterations=8192");
    }
}
