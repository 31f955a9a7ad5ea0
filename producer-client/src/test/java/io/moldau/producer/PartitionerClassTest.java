package io.moldau.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.ConfigException;
import io.moldau.config.ProducerConfig;
import io.moldau.producer.ProduceException.Reason;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionerClassTest {

    private static final String KEY = "partitioner.class";
    private static final String KAFKA = "org.apache.kafka.clients.producer.";

    /** The value of a record is its partition. */
    public static class ByValue implements Partitioner {
        @Override
        public int partition(String topic, byte @Nullable [] key, byte @Nullable [] value, int partitions) {
            return value == null ? BUILT_IN : Integer.parseInt(new String(value, UTF_8));
        }
    }

    public static final class WithParameter extends ByValue {
        public WithParameter(String parameter) {
            Objects.requireNonNull(parameter);
        }
    }

    public static final class Failing extends ByValue {
        public Failing() {
            throw new IllegalStateException("no table");
        }
    }

    private static Harness harness(String... settings) {
        Harness harness = new Harness(settings);
        harness.cluster.createTopic("five", 5);
        return harness;
    }

    private static CompletableFuture<RecordMetadata> send(Harness harness, @Nullable String value) {
        return harness.producer.send(ProducerRecord.of("five", "key", value));
    }

    private static int partition(Harness harness, @Nullable String value) {
        return harness.await(send(harness, value)).partition().partition();
    }

    @Test
    void theClassChoosesUnlessTheRecordNamesAPartition() {
        Harness harness = harness(KEY, ByValue.class.getName());

        assertThat(Stream.of("4", "0", "2").map(value -> partition(harness, value)))
                .containsExactly(4, 0, 2);
        assertThat(partition(harness, null)).isEqualTo(partition(harness(), null));
        RecordMetadata named = harness.await(harness.producer.send(ProducerRecord.of("five", 1, "key", "4")));
        assertThat(named.partition().partition()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "-1", "no number"})
    void aBadChoiceFailsItsRecordAlone(String value) {
        Harness harness = harness(KEY, ByValue.class.getName());

        assertThat(harness.awaitFailure(send(harness, value)).reason()).isEqualTo(Reason.SERIALIZATION);
        assertThat(partition(harness, "3")).isEqualTo(3);
        harness.assertNothingHeld();
    }

    @Test
    void aBadChoiceKeepsItsTransactionFromCommitting() {
        Harness harness = harness(KEY, ByValue.class.getName(), "transactional.id", "x");
        harness.await(harness.producer.transactionCalls().run(Transactions::begin));
        assertThat(harness.awaitFailure(send(harness, "5"))).hasMessageContaining("chose 5");

        assertThat(harness.awaitFailure(harness.producer.transactionCalls().run(Transactions::commit))
                        .reason())
                .isEqualTo(Reason.ABORTED);
    }

    @Test
    void kafkasOwnClassesKeepTheirMeaning() {
        Harness roundRobin = harness(KEY, KAFKA + "RoundRobinPartitioner");

        assertThat(Stream.generate(() -> partition(roundRobin, "v")).limit(6)).containsExactly(0, 1, 2, 3, 4, 0);
        assertThat(partition(harness(KEY, KAFKA + "internals.DefaultPartitioner"), "v"))
                .isEqualTo(partition(harness(), "v"));
    }

    @ParameterizedTest
    @CsvSource({
        "com.example.Absent, no such class",
        "java.lang.String, must implement io.moldau.producer.Partitioner",
        "io.moldau.producer.PartitionerClassTest$WithParameter, public constructor without parameters",
        "io.moldau.producer.PartitionerClassTest$Failing, no table"
    })
    void aClassThatCannotBeUsedIsRefused(String name, String reason) {
        assertThatThrownBy(() -> Producers.open(config(name), Serializers.string(), Serializers.string()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(KEY + "=" + name, reason);
    }

    @Test
    void aClassBesideAnArgumentIsRefused() {
        ProducerConfig config = config(ByValue.class.getName());

        assertThatThrownBy(() -> Producers.open(config, Serializers.string(), Serializers.string(), new ByValue()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("must not be set");
    }

    private static ProducerConfig config(String name) {
        return ProducerConfig.of(Map.of("bootstrap.servers", "localhost:1", KEY, name));
    }
}
