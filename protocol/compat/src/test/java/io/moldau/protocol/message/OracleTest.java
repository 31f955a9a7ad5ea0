package io.moldau.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.wire.Message;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares every version of every message with Kafka's own classes, byte for byte, in both directions. */
class OracleTest {

    private static final int INSTANCES = 25;

    /** From this id on the APIs are Moldau's own, which Kafka does not have. */
    private static final int FIRST_OWN_KEY = 1_000;

    /** Data that Moldau alone stores. */
    private static final Set<String> OWN_DATA = Set.of(
            "BrokerInventory",
            "MetadataBackup",
            "ShareEpochKey",
            "ShareEpochValue",
            "ShareMemberKey",
            "ShareMemberValue",
            "ShareStateKey",
            "ShareStateValue");

    /** Kafka 3.9's coordinator lacks these; GroupScriptsIT lets Kafka 4.3.1 decode them. */
    private static final String NEWER_DATA = "ConsumerGroupRegularExpression";

    static Stream<Schemas.Subject> subjects() {
        return Schemas.subjects()
                .filter(subject -> !subject.toString().startsWith(NEWER_DATA))
                .filter(subject -> !OWN_DATA.contains(subject.toString()))
                .filter(subject -> subject.api() == null || subject.api().key() < FIRST_OWN_KEY);
    }

    @ParameterizedTest
    @MethodSource("subjects")
    @DisplayName("Kafka reads Moldau's bytes and writes the same bytes, which Moldau reads as the same message")
    void kafkaReadsAndRewritesMoldausMessages(Schemas.Subject subject) {
        subject.versions().forEach(version -> {
            for (long seed = 0; seed < INSTANCES; seed++) {
                Message message = new RandomMessages(subject, version, new SplittableRandom(seed)).next();
                byte[] written = Generated.write(message, version);
                String seeded = " version " + version + " seed " + seed + ": ";
                Supplier<String> context = () -> subject + seeded + message;

                byte[] rewritten = Oracles.of(subject, version).rewrite(subject.toString(), version, written);
                assertThat(rewritten).as(context).isEqualTo(written);
                assertThat(message.size(version)).as(context).isEqualTo(written.length);

                Message read = Generated.read(subject, version, rewritten);
                assertThat(read).as(context).isEqualTo(message);
            }
        });
    }

    @ParameterizedTest
    @MethodSource("subjects")
    @DisplayName("Moldau reads random messages of Kafka's schema and writes the same bytes")
    void moldauReadsAndRewritesKafkasMessages(Schemas.Subject subject) {
        subject.versions().forEach(version -> {
            for (long seed = 0; seed < INSTANCES; seed++) {
                byte[] invented =
                        Oracles.of(subject, version).invent(subject.toString(), version, new SplittableRandom(seed));
                Message read = Generated.read(subject, version, invented);
                assertThat(Generated.write(read, version))
                        .as("%s version %d seed %d: %s", subject, version, seed, read)
                        .isEqualTo(invented);
            }
        });
    }
}
