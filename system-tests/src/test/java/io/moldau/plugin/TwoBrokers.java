package io.moldau.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.AccessRules;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A quorum of two, which forms only after each broker has authenticated to the other on SASL_SSL. */
final class TwoBrokers implements AutoCloseable {
    private final SecuredListeners listeners;
    private final List<BrokerProcess> brokers = new ArrayList<>();

    /** @param setup configures a broker, also by {@code listeners} */
    TwoBrokers(String name, SecuredListeners listeners, Consumer<BrokerProcess> setup) throws IOException {
        this.listeners = listeners;
        Path directory = BrokerFixture.freshDirectory(name);
        for (String id : List.of("1", "2")) {
            var broker =
                    new BrokerProcess(BrokerKind.MOLDAU, Files.createDirectories(directory.resolve("broker-" + id)));
            setup.accept(broker.with("broker.id", id));
            brokers.add(broker);
        }
        String voters = "1@%s,2@%s"
                .formatted(
                        listeners.address(first(), Listener.SASL_SSL), listeners.address(second(), Listener.SASL_SSL));
        try {
            brokers.forEach(broker -> broker.with("quorum.voters", voters).launch());
            brokers.forEach(BrokerProcess::awaitReady);
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    BrokerProcess first() {
        return brokers.get(0);
    }

    BrokerProcess second() {
        return brokers.get(1);
    }

    /** Creates a topic with a leader on each broker, and writes a record to each that both must have. */
    void replicate(String topic, Map<String, String> credentials) throws Exception {
        Map<String, Object> client = listeners.client(first(), Listener.SASL_PLAINTEXT, credentials);
        try (Admin admin = Logins.admin(client);
                var producer = KafkaClients.of(client).producer()) {
            AccessRules.eventually(
                    () -> assertThat(admin.describeCluster().nodes().get()).hasSize(2));
            NewTopic both = new NewTopic(topic, Map.of(0, List.of(1, 2), 1, List.of(2, 1)));
            admin.createTopics(List.of(both.configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            for (int partition : List.of(0, 1)) {
                var record = new ProducerRecord<>(topic, partition, "key", "value");
                assertThat(producer.send(record).get().offset()).isZero();
            }
        }
    }

    @Override
    public void close() {
        brokers.forEach(BrokerProcess::close);
    }
}
