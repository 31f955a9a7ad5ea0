package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unmodified Java clients of four versions produce and consume records with every codec. */
class ClientSessionIT {

    private static final int RECORDS = 6_000;

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.shared(BrokerKind.underTest());

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2", "4.3.1", "4.4.0"})
    void theClientReadsAllRecordsThatItSent(String version) {
        JavaProcess session = JavaProcess.start(
                "kafka-clients " + version,
                BROKER.directory().resolve("clients-" + version + ".out"),
                List.of("-Xmx256m", Log4j.option(BROKER.directory())),
                ClassPaths.kafkaClients(version),
                List.of(ClientSession.class.getName(), BROKER.bootstrap(), Integer.toString(RECORDS)));
        assertThat(session.awaitExit(Limits.HANG)).as(session::tail).isZero();
        assertThat(session.output()).contains("PASSED: kafka-clients " + version);
    }
}
