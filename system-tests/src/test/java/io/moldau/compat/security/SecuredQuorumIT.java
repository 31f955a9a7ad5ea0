package io.moldau.compat.security;

import static io.moldau.process.AccessRules.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The brokers' credentials and the ACLs are in a quorum that the brokers can form only after authenticating. */
@Tag("chaos")
class SecuredQuorumIT {
    private final SecuredListeners listeners = new SecuredListeners();

    @Test
    void brokersWithScramOverTlsFormAQuorumAndRestartTogether() throws Exception {
        Path directory = BrokerFixture.freshDirectory("SecuredQuorumIT");
        try (BrokerProcess first = broker(directory, 1);
                BrokerProcess second = broker(directory, 2)) {
            List<BrokerProcess> brokers = List.of(first, second);
            String voters = "1@%s,2@%s"
                    .formatted(
                            listeners.address(first, Listener.SASL_SSL), listeners.address(second, Listener.SASL_SSL));
            List<String> topics = new ArrayList<>();
            for (String topic : List.of("before", "after")) {
                brokers.forEach(broker -> broker.with("quorum.voters", voters).launch());
                brokers.forEach(BrokerProcess::awaitReady);
                try (Admin admin = listeners.admin(first)) {
                    admin.createTopics(List.of(new NewTopic(topic, 1, (short) 2)))
                            .all()
                            .get();
                    topics.add(topic);
                    eventually(
                            () -> assertThat(admin.listTopics().names().get()).containsAll(topics));
                }
                brokers.forEach(BrokerProcess::stop);
            }
        }
    }

    /** Each broker is a user of its own. */
    private BrokerProcess broker(Path directory, int id) throws IOException {
        String jaas = "org.apache.kafka.common.security.scram.ScramLoginModule required"
                + " username=\"b%d\" password=\"p%<d\" user_b1=\"p1\" user_b2=\"p2\";".formatted(id);
        return listeners
                .configure(new BrokerProcess(
                        BrokerKind.MOLDAU, Files.createDirectories(directory.resolve("broker-" + id))))
                .with("broker.id", Integer.toString(id))
                .with("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512")
                .with(Listener.SASL_SSL.key("scram-sha-512.sasl.jaas.config"), jaas)
                .with("super.users", "User:admin;User:b1;User:b2");
    }
}
