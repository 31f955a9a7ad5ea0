package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.VoidSerializer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Apache Kafka 3.9.2 and the broker under test give the same answers to the same requests of an administrator. */
class DifferentialIT {

    /** A topic of a hundred records, ten milliseconds apart. */
    static final String FILLED = "filled";

    private static final String A_DAY_MS = "86400000";

    /** Recent, as brokers delete records that are older than a week. */
    static final long FIRST_TIMESTAMP_MS = System.currentTimeMillis() - 3_600_000;

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.of(
            BrokerKind.KAFKA, broker -> withoutRetention(broker).with("log.initial.task.delay.ms", A_DAY_MS));

    @RegisterExtension
    static final BrokerFixture TESTED = BrokerFixture.underTest(DifferentialIT::withoutRetention);

    /**
     * Some requests set a short retention: a broker that deletes records meanwhile would answer later ones differently.
     */
    private static BrokerProcess withoutRetention(BrokerProcess broker) {
        return broker.with("log.retention.check.interval.ms", A_DAY_MS);
    }

    @TestFactory
    Stream<DynamicTest> answersAreTheSame() throws Exception {
        Admin kafka = KAFKA.admin();
        Admin tested = TESTED.admin();
        createTopics(kafka, KAFKA.bootstrap());
        createTopics(tested, TESTED.bootstrap());
        return AdminRequests.all().stream()
                .map(request -> DynamicTest.dynamicTest(request.name(), () -> {
                    String better = request.better();
                    // Kafka does not get such a request, as it responds to some of them only after their timeout.
                    assumeTrue(better == null || TESTED.broker().kind() == BrokerKind.MOLDAU);
                    String expected = better == null ? request.answer(kafka) : better;
                    assertThat(request.answer(tested)).isEqualTo(expected);
                }))
                .onClose(kafka::close)
                .onClose(tested::close);
    }

    private static void createTopics(Admin admin, String bootstrap) throws Exception {
        NewTopic compacted = new NewTopic("compacted", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
        admin.createTopics(List.of(new NewTopic(FILLED, 1, (short) 1), compacted))
                .all()
                .get();
        try (var producer = KafkaClients.at(bootstrap).producer(new VoidSerializer(), new IntegerSerializer())) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>(FILLED, 0, FIRST_TIMESTAMP_MS + 10L * i, null, i))
                        .get();
            }
        }
    }
}
