package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaDumpLog;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Transactional producers of three generations against one broker, whose log of transactions Kafka's own tool reads.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TransactionsIT {

    private static final String[] VERSIONS = {"2.8.2", "3.9.2", "4.3.1"};

    @RegisterExtension
    static final BrokerFixture BROKER =
            BrokerFixture.underTest(broker -> broker.with("group.initial.rebalance.delay.ms", "0")
                    .with("offsets.topic.num.partitions", "1")
                    .with("offsets.topic.replication.factor", "1")
                    .with("transaction.state.log.num.partitions", "1")
                    .with("transaction.abort.timed.out.transaction.cleanup.interval.ms", "500"));

    @ParameterizedTest
    @FieldSource("VERSIONS")
    @Order(1)
    void onlyCommittedRecordsAreRead(String version) throws IOException {
        JavaProcess session = JavaProcess.start(
                "transactions " + version,
                BROKER.directory().resolve("transactions-" + version + ".out"),
                List.of("-Xmx256m", Log4j.option(BROKER.directory())),
                ClassPaths.kafkaClients(version),
                List.of(TransactionSession.class.getName(), BROKER.bootstrap()));
        assertThat(session.awaitExit(Limits.HANG)).as(session::tail).isZero();
        assertThat(session.output()).contains("PASSED: kafka-clients " + version);
    }

    @Test
    @Order(2)
    void kafkasToolReadsTheStatesOfTheirTransactions() throws IOException {
        String dump = KafkaDumpLog.read(BROKER.directory(), "transactions", log(), "--transaction-log-decoder");
        for (String version : VERSIONS) {
            assertThat(dump.lines().filter(line -> line.contains("::transactionalId=steady-" + version)))
                    .anyMatch(line -> line.contains("state=PrepareCommit"))
                    .anyMatch(line -> line.contains("state=CompleteCommit"))
                    .anyMatch(line -> line.contains("state=CompleteAbort"));
        }
    }

    private static List<Path> log() throws IOException {
        try (Stream<Path> files = Files.list(BROKER.broker().data().resolve("__transaction_state-0"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }
}
