package io.moldau.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ConfigResource;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaConfigs;
import io.moldau.report.FakeAdmin;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class ConfigCommandsTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 1);

    @Test
    void listsWhatIsSetWithItsSource() {
        admin.override("orders", "retention.ms", "5");

        assertThat(run(ConfigGet::new, "--topic", "orders")).isZero();

        assertThat(console.out()).isEqualTo("KEY           VALUE  SOURCE\nretention.ms  5      topic\n");
    }

    @Test
    void storesAndShowsTheNumberOfAValueWithAUnit() {
        assertThat(run(ConfigSet::new, "retention.ms=7d", "segment.bytes=1 GB", "segment.ms=5", "-t", "orders"))
                .isZero();

        assertThat(admin.configs.of(ConfigResource.topic("orders")))
                .isEqualTo(Map.of("retention.ms", "604800000", "segment.bytes", "1073741824", "segment.ms", "5"));
        assertThat(console.err().lines())
                .containsExactly("retention.ms: 7d is 604800000", "segment.bytes: 1 GB is 1073741824");
    }

    @Test
    void listsDefaultsWhenTheyAreNamedOrAllAreWanted() {
        run(ConfigGet::new, "-t", "orders", "segment.ms", "--format", "json");
        run(ConfigGet::new, "-t", "orders", "--all", "--format", "json");

        String line = "[{\"key\":\"segment.ms\",\"value\":\"604800000\",\"source\":\"default\"}]\n";
        assertThat(console.out()).isEqualTo(line + line);
    }

    @Test
    void aResourceWithoutSettingsSaysSo() {
        assertThat(run(ConfigGet::new, "--broker-defaults")).isZero();

        assertThat(console.out()).isEmpty();
        assertThat(console.err()).startsWith("Nothing is set for the defaults of all brokers;");
    }

    @Test
    void groupsAndSubscriptionsHaveKeysOfTheirOwn() {
        assertThat(run(ConfigSet::new, "consumer.session.timeout.ms=50000", "--group", "7"))
                .isZero();
        assertThat(run(ConfigSet::new, "metrics=*", "--subscription", "s")).isZero();
        assertThat(console.err()).isEmpty();
        assertThat(run(ConfigSet::new, "streams.num.standby.replicas=1", "--group", "7"))
                .isOne();

        assertThat(console.err()).contains("Streams groups");
        assertThat(admin.configs.of(ConfigResource.group("7")))
                .isEqualTo(Map.of("consumer.session.timeout.ms", "50000"));
        assertThat(admin.configs.of(ConfigResource.subscription("s"))).isEqualTo(Map.of("metrics", "*"));
    }

    @Test
    void setsAndUnsets() {
        admin.override("orders", "retention.ms", "5");

        assertThat(run(ConfigSet::new, "segment.bytes=100", "--unset", "retention.ms", "-t", "orders"))
                .isZero();
        assertThat(run(ConfigSet::new, "log.segment.bytes=200", "--broker", "7"))
                .isZero();

        assertThat(admin.configs.of(ConfigResource.topic("orders"))).isEqualTo(Map.of("segment.bytes", "100"));
        assertThat(admin.configs.of(ConfigResource.broker(7))).isEqualTo(Map.of("log.segment.bytes", "200"));
        assertThat(console.out().lines())
                .containsExactly(
                        "Changed the configuration of topic orders.", "Changed the configuration of broker 7.");
    }

    @Test
    void aSettingWithoutEffectIsACaveat() {
        run(ConfigSet::new, "num.io.threads=9", "--broker", "7");

        assertThat(console.err()).isEqualTo("moldau: num.io.threads is stored, and has no effect in Moldau\n");
    }

    @Test
    void aMisspeltKeyIsRefusedWithTheNearestOne() {
        assertThat(run(ConfigSet::new, "retenion.ms=1", "-t", "orders")).isEqualTo(1);
        assertThat(run(ConfigSet::new, "log.retention.ms=1", "-t", "orders")).isEqualTo(1);
        assertThat(run(ConfigGet::new, "retention.ms", "--broker", "1")).isEqualTo(1);
        assertThat(run(ConfigExplain::new, "log.segmnt.bytes")).isEqualTo(1);
        assertThat(run(ConfigExplain::new, "nonsense")).isEqualTo(1);

        assertThat(console.err().lines())
                .containsExactly(
                        "moldau: topics have no key retenion.ms; did you mean retention.ms?",
                        "moldau: topics have no key log.retention.ms; did you mean retention.ms?",
                        "moldau: brokers have no key retention.ms; did you mean log.retention.ms?",
                        "moldau: brokers have no key log.segmnt.bytes; did you mean log.segment.bytes?",
                        "moldau: brokers have no key nonsense; moldau config get --all shows all keys");
        assertThat(admin.configs.of(ConfigResource.topic("orders"))).isEmpty();
    }

    @Test
    void aBrokerAcceptsKeysOfPlugIns() {
        assertThat(run(ConfigSet::new, "com.example.quota=1", "--broker-defaults"))
                .isZero();

        assertThat(admin.configs.of(ConfigResource.BROKER_DEFAULTS)).containsEntry("com.example.quota", "1");
    }

    @Test
    void explainsAKeyWithoutACluster() {
        run(ConfigExplain::new, "log.segment.bytes");

        assertThat(console.out()).isEqualTo("""
                        log.segment.bytes, a key of brokers
                          Size at which a segment is closed and the next begun
                          Type       int, must be at least 14
                          Default    1073741824 (1 GiB)
                          To change  at once: moldau config set log.segment.bytes=<value> --broker <id> or --broker-defaults
                        """);
    }

    @Test
    void explainsWhereATopicsValueComesFrom() {
        admin.override("orders", "retention.ms", "7200000");

        run(ConfigExplain::new, "retention.ms", "-t", "orders");

        assertThat(console.out().lines())
                .contains(
                        "  In force   7200000 (2 h) for topic orders; source: topic",
                        "SOURCE           SETS          VALUE          IN-FORCE",
                        "topic            retention.ms  7200000 (2 h)  yes",
                        "broker-defaults  -             -");
    }

    @Test
    void aResourceIsNeeded() {
        assertThat(run(ConfigGet::new)).isEqualTo(1);
        assertThat(run(ConfigGet::new, "-t", "orders", "--broker", "1")).isEqualTo(2);
        assertThat(run(ConfigSet::new, "-t", "orders")).isEqualTo(1);

        assertThat(console.err()).contains("name a topic or a broker: --topic", "nothing to change");
    }

    @Test
    void kafkaConfigsEscapesValues() {
        admin.override("orders", "cleanup.policy", "\033[2J");

        assertThat(run(KafkaConfigs::new, "--describe", "--topic", "orders")).isZero();
        assertThat(console.out()).contains("\\x1b[2J").doesNotContain("\033");
    }

    @Test
    void kafkaConfigsSetsAndListsLoggers() {
        assertThat(run(KafkaConfigs::new, "--alter", "--broker-logger", "1", "--add-config", "kafka=DEBUG"))
                .isZero();
        assertThat(run(KafkaConfigs::new, "--describe", "--entity-type", "broker-loggers", "--entity-name", "1"))
                .isZero();

        assertThat(console.out()).contains("Dynamic configs for broker-logger 1 are:\n  kafka=DEBUG sensitive=false");
        assertThat(run(KafkaConfigs::new, "--describe", "--entity-type", "broker-loggers"))
                .isOne();
    }

    @Test
    void kafkaConfigsDoesNotQuoteAMalformedSetting() {
        assertThat(run(KafkaConfigs::new, "--alter", "--broker", "1", "--add-config", "ssl.key.password=a,s3cret"))
                .isOne();
        assertThat(console.err()).contains("--add-config takes").doesNotContain("s3cret");
    }

    private int run(BiFunction<Console, AdminFactory, Callable<Integer>> command, String... arguments) {
        return console.run(c -> command.apply(c, servers -> admin), arguments);
    }
}
