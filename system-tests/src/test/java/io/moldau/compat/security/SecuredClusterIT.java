package io.moldau.compat.security;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.AccessRules.deny;
import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.process.AccessRules;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import io.moldau.protocol.security.TestAuthority;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Kafka's clients on two brokers that have SASL_SSL between them, and an authorizer. */
class SecuredClusterIT {
    private static final String SCRAM = "SCRAM-SHA-256";

    /** Has short sessions. */
    private static final String EXPIRING = "SCRAM-SHA-512";

    private static final SecuredListeners LISTENERS = new SecuredListeners();
    private static Cluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.start(
                "SecuredClusterIT",
                broker -> LISTENERS
                        .configure(broker)
                        .with("offsets.topic.num.partitions", "1")
                        .with(Listener.SASL_SSL.key("scram-sha-512.connections.max.reauth.ms"), "500"),
                1,
                2);
        admin = LISTENERS.admin(cluster.broker(1));
        admin.createTopics(List.of(new NewTopic("shop.orders", Map.of(0, List.of(2, 1)))
                        .configs(Map.of("min.insync.replicas", "2"))))
                .all()
                .get();
        admin.createAcls(List.of(
                        allow("alice", AclOperation.ALL, ResourceType.TOPIC, "shop.*"),
                        allow("alice", AclOperation.READ, ResourceType.GROUP, "shop.*"),
                        deny("alice", AclOperation.ALL, ResourceType.TOPIC, "shop.salaries")))
                .all()
                .get();
        AccessRules.createUser(admin, EXPIRING, "alice");
        AccessRules.createUser(admin, SCRAM, "alice");
        eventually(() -> assertIsAlice(Listener.SASL_PLAINTEXT, login(SCRAM, "alice")));
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(admin).ifPresent(Admin::close);
        Optional.ofNullable(cluster).ifPresent(Cluster::close);
    }

    @Test
    void aUserWritesToBothReplicasAndReadsInAGroup() throws Exception {
        assertThat(roundTrip("shop.orders")).isEqualTo(RoundTrip.VALUES);
    }

    @Test
    void aDenyingAclOverridesAnAllowingOne() {
        assertThatThrownBy(() -> roundTrip("shop.salaries")).hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    @Test
    void aWrongPasswordIsRefused() {
        assertThatThrownBy(() -> assertIsAlice(Listener.SASL_SSL, login(SCRAM, "alice", "guess")))
                .isInstanceOf(SaslAuthenticationException.class);
    }

    @Test
    void aCertificateNamesTheUser() throws IOException {
        assertIsAlice(Listener.MTLS, TestAuthority.key(LISTENERS.authority().issue("CN=alice,O=Shop")));
    }

    @Test
    void aTokenAuthenticatesItsOwnerUntilItExpires() throws Exception {
        var options = new CreateDelegationTokenOptions()
                .owner(new KafkaPrincipal("User", "alice"))
                .renewers(List.of(new KafkaPrincipal("User", SecuredListeners.ADMIN)));
        DelegationToken token =
                admin.createDelegationToken(options).delegationToken().get();
        Map<String, String> holder =
                SecuredListeners.tokenLogin(token.tokenInfo().tokenId(), token.hmac());
        eventually(() -> assertIsAlice(Listener.SASL_PLAINTEXT, holder));

        admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();

        eventually(() -> assertThatThrownBy(() -> assertIsAlice(Listener.SASL_PLAINTEXT, holder))
                .isInstanceOf(SaslAuthenticationException.class));
    }

    @Test
    void aClientAuthenticatesAgainOnItsConnection() {
        try (Admin alice =
                Admin.create(LISTENERS.client(cluster.broker(1), Listener.SASL_SSL, login(EXPIRING, "alice")))) {
            eventually(() -> {
                assertThat(alice.listTopics().names().get()).containsExactly("shop.orders");
                assertThat(alice.metrics().values())
                        .anyMatch(metric -> metric.metricName().name().equals("successful-reauthentication-total")
                                && (double) metric.metricValue() > 0);
            });
        }
    }

    private static List<String> roundTrip(String topic) throws Exception {
        Map<String, String> settings = new HashMap<>();
        LISTENERS
                .client(cluster.broker(1), Listener.SASL_SSL, login(SCRAM, "alice"))
                .forEach((key, value) -> settings.put(key, value.toString()));
        return new KafkaRoundTrip().run(topic, settings);
    }

    /** Both brokers apply the ACLs of that user. */
    private static void assertIsAlice(Listener listener, Map<String, String> credentials) throws IOException {
        for (int id : cluster.ids()) {
            try (var client = new DirectConnection(LISTENERS.client(cluster.broker(id), listener, credentials))) {
                assertThat(client.mayDescribe("shop.orders")).isTrue();
                assertThat(client.mayDescribe("shop.salaries")).isFalse();
                assertThat(client.mayDescribe("other")).isFalse();
            }
        }
    }
}
