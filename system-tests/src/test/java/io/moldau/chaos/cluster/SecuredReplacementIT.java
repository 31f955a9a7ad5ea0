package io.moldau.chaos.cluster;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.AccessRules.deny;
import static io.moldau.process.AccessRules.eventually;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.compat.tools.ToolRun;
import io.moldau.process.AccessRules;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import io.moldau.process.MetadataProbe;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.TestSeed;
import io.moldau.protocol.security.TestAuthority;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moldau replaces a secured cluster of Apache Kafka 3.9.2 broker by broker under load, and Kafka replaces Moldau again.
 * Each new broker creates ACLs, a quota and a delegation token for a new SCRAM user, and gets a new key, which it
 * stores encrypted. After each replacement every broker enforces the rules of all users.
 */
@Tag("chaos")
class SecuredReplacementIT {
    private static final String NAME = "SecuredReplacementIT";
    private static final String SCRAM = "SCRAM-SHA-512";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final List<String> TOPICS = List.of("load.password", "load.token");
    private static final int PARTITIONS = 3;
    private static final int QUOTA_BYTES_PER_S = 1_000;
    private static final long SEED = TestSeed.get();

    private final SecuredListeners listeners = new SecuredListeners();
    private final Cluster cluster = Cluster.start(NAME, broker -> {});
    private final Map<String, Map<String, String>> tokensByUser = new LinkedHashMap<>();
    private final Map<Integer, Certificate> certificates = new HashMap<>();
    private final Set<AclBinding> acls = new HashSet<>();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void withScramBetweenBrokers() throws Exception {
        createUserOfBrokers();
        replaceAndReturn(Listener.SASL_SSL);
    }

    @Test
    void withCertificatesBetweenBrokers() throws Exception {
        replaceAndReturn(Listener.MTLS);
    }

    private void replaceAndReturn(Listener interBroker) throws Exception {
        BROKERS.forEach(id -> start(BrokerKind.KAFKA, id, interBroker));
        List<Traffic> load = startLoad();
        try {
            addUser(cluster.broker(1));
            for (int id : BROKERS) {
                replaceKey(id);
            }
            timeAclChanges(cluster.broker(1));
            for (BrokerKind kind : List.of(BrokerKind.underTest(), BrokerKind.KAFKA)) {
                for (int id : BROKERS) {
                    cluster.broker(id).stop();
                    checkReplacement(id, start(kind, id, interBroker));
                    load.forEach(Traffic::awaitProgress);
                }
            }
        } finally {
            for (Traffic traffic : load) {
                System.out.println(NAME + ": " + traffic.finish(bootstrap()));
            }
        }
        assertThat(load).flatMap(Traffic::failures).isEmpty();
    }

    /** Writes to ZooKeeper, as the brokers need the credential to start. */
    private void createUserOfBrokers() throws IOException {
        String step = "kafka-configs --zookeeper %s --alter --user %s --add-config %s=[password=%s]"
                .formatted(
                        cluster.zooKeeper().connect(),
                        SecuredListeners.BROKER,
                        SCRAM,
                        SecuredListeners.password(SecuredListeners.BROKER));
        Path directory = Files.createDirectories(BrokerFixture.freshDirectory(NAME));
        assertThat(ToolRun.start("3.9.2", directory, "user", List.of(step)).results())
                .allMatch(result -> result.exitCode() == 0);
    }

    private BrokerProcess start(BrokerKind kind, int id, Listener interBroker) {
        return cluster.add(
                kind,
                id,
                broker -> listeners
                        .configure(broker)
                        .with("inter.broker.listener.name", interBroker.name())
                        .with("sasl.mechanism.inter.broker.protocol", SCRAM)
                        .with(Listener.SASL_SSL.key("scram-sha-512.connections.max.reauth.ms"), "20000")
                        .with("password.encoder.secret", "secret-of-the-passwords"));
    }

    private String bootstrap() {
        return BROKERS.stream()
                .map(id -> listeners.address(cluster.broker(id), Listener.SASL_SSL))
                .collect(Collectors.joining(","));
    }

    private List<Traffic> startLoad() throws Exception {
        try (ClusterView view = new ClusterView(NAME, listeners.admin(cluster.broker(1)))) {
            view.admin()
                    .createTopics(TOPICS.stream()
                            .map(topic -> new NewTopic(topic, PARTITIONS, (short) BROKERS.size())
                                    .configs(Map.of("min.insync.replicas", "2")))
                            .toList())
                    .all()
                    .get();
            for (String topic : TOPICS) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    TopicPartition led = new TopicPartition(topic, partition);
                    ClusterView.await("the leader of " + led, () -> view.leaderEpoch(led) >= 0);
                }
            }
        }
        Map<String, String> token = createUser(cluster.broker(1), "load");
        return List.of(traffic(TOPICS.get(0), login(SCRAM, "load")), traffic(TOPICS.get(1), token));
    }

    private Traffic traffic(String topic, Map<String, String> credentials) {
        BROKERS.forEach(id -> eventually(() -> assertAcls(cluster.broker(id), "load", credentials)));
        Map<String, Object> settings = listeners.client(cluster.broker(1), Listener.SASL_SSL, credentials);
        settings.remove("bootstrap.servers");
        settings.putAll(
                Map.of("socket.connection.setup.timeout.ms", 30_000, "request.timeout.ms", 30_000, "linger.ms", 200));
        return Traffic.on(topic, PARTITIONS, bootstrap(), settings, 40, SEED);
    }

    private void checkReplacement(int id, BrokerProcess broker) throws Exception {
        // Without a wait: a broker enforces what is stored from its first response on.
        assertThat(certificateOf(broker)).isEqualTo(certificates.get(id));
        assertRules(broker);
        try (ClusterView view = new ClusterView(NAME, listeners.admin(broker))) {
            for (String topic : TOPICS) {
                view.awaitInSync(topic, BROKERS.size());
                view.electPreferred(IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> new TopicPartition(topic, partition))
                        .collect(Collectors.toSet()));
            }
            addUser(broker);
            assertThat(view.admin().describeAcls(AclBindingFilter.ANY).values().get())
                    .containsExactlyInAnyOrderElementsOf(acls);
        }
        replaceKey(id);
        timeAclChanges(broker);
    }

    /** Adds a user with a quota through one broker, and waits until all brokers enforce the rules of all users. */
    private void addUser(BrokerProcess broker) throws Exception {
        String user = "user" + tokensByUser.size() + "@" + broker.kind(); // ZooKeeper has this name encoded
        tokensByUser.put(user, createUser(broker, user));
        try (DirectConnection admin = connectAsAdmin(broker)) {
            var quota = new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("user", user)),
                    List.of(new ClientQuotaAlteration.Op("producer_byte_rate", (double) QUOTA_BYTES_PER_S)));
            succeed(admin, new AlterClientQuotasRequest.Builder(List.of(quota), false));
        }
        BROKERS.forEach(id -> eventually(() -> assertRules(cluster.broker(id))));
    }

    /** Creates a user with its ACLs, and returns the credentials of a token that it owns. */
    private Map<String, String> createUser(BrokerProcess broker, String user) throws Exception {
        try (Admin admin = listeners.admin(broker)) {
            AccessRules.createUser(admin, SCRAM, user); // only the controller does this
        }
        try (DirectConnection admin = connectAsAdmin(broker)) {
            for (AclBinding acl : List.of(
                    allow(user, AclOperation.ALL, ResourceType.TOPIC, topic(user, "*")),
                    deny(user, AclOperation.ALL, ResourceType.TOPIC, topic(user, "secret")))) {
                succeed(admin, creation(acl));
                acls.add(acl);
            }
            var request = new CreateDelegationTokenRequestData()
                    .setOwnerPrincipalType("User")
                    .setOwnerPrincipalName(user)
                    .setMaxLifetimeMs(-1);
            var token = ((CreateDelegationTokenResponse)
                            succeed(admin, new CreateDelegationTokenRequest.Builder(request)))
                    .data();
            return SecuredListeners.tokenLogin(token.tokenId(), token.hmac());
        }
    }

    private static String topic(String user, String suffix) {
        return user.replace('@', '-') + "." + suffix;
    }

    private void assertRules(BrokerProcess broker) throws IOException {
        for (var token : tokensByUser.entrySet()) {
            String user = token.getKey();
            assertAcls(broker, user, login(SCRAM, user));
            assertAcls(broker, user, token.getValue());
            assertThat(throttleMs(broker, user))
                    .as("throttle of %s on %s", user, broker)
                    .isPositive();
        }
        assertThat(throttleMs(broker, "load")).isZero();
    }

    private void assertAcls(BrokerProcess broker, String user, Map<String, String> credentials) throws IOException {
        try (DirectConnection client = connect(broker, credentials)) {
            assertThat(List.of(
                            client.mayDescribe(topic(user, "open")),
                            client.mayDescribe(topic(user, "secret")),
                            client.mayDescribe("other")))
                    .as("%s on %s", user, broker)
                    .containsExactly(true, false, false);
        }
    }

    /** The bytes of a request count whether or not its topic exists. */
    private int throttleMs(BrokerProcess broker, String user) throws IOException {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[30 * QUOTA_BYTES_PER_S]));
        var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(Limits.HANG_MS);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic(user, "open"))
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        try (DirectConnection client = connect(broker, login(SCRAM, user))) {
            return client.send(ProduceRequest.forCurrentMagic(request)).throttleTimeMs();
        }
    }

    private void replaceKey(int id) throws Exception {
        X509Bundle next = listeners.authority().issue("CN=" + SecuredListeners.BROKER);
        List<AlterConfigOp> changes = TestAuthority.key(next).entrySet().stream()
                .map(entry -> new AlterConfigOp(
                        new ConfigEntry(Listener.SASL_SSL.key(entry.getKey()), entry.getValue()),
                        AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = listeners.admin(cluster.broker(id))) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, "" + id), changes))
                    .all()
                    .get();
        }
        certificates.put(id, next.getCertificate());
        eventually(() -> assertThat(certificateOf(cluster.broker(id))).isEqualTo(next.getCertificate()));
    }

    private Certificate certificateOf(BrokerProcess broker) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                null, new TrustManager[] {listeners.authority().issue("CN=any").toTrustManager()}, null);
        try (SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket("localhost", listeners.port(broker, Listener.SASL_SSL))) {
            socket.setSoTimeout(Limits.HANG_MS);
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    /** Prints the time from the request that creates or deletes an ACL to its effect on the last broker. */
    private void timeAclChanges(BrokerProcess broker) throws IOException {
        AclBinding acl = allow("ANONYMOUS", AclOperation.DESCRIBE, ResourceType.TOPIC, "timed");
        var deletion =
                new DeleteAclsRequestData().setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(acl.toFilter())));
        try (DirectConnection admin = connectAsAdmin(broker)) {
            System.out.printf(
                    "%s: %s: an ACL from %s holds on all after %d ms, its deletion after %d ms%n",
                    NAME,
                    BROKERS.stream().map(id -> cluster.broker(id).kind()).toList(),
                    broker.kind(),
                    msUntil(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, admin, creation(acl)),
                    msUntil(ErrorCode.TOPIC_AUTHORIZATION_FAILED, admin, new DeleteAclsRequest.Builder(deletion)));
        }
    }

    private long msUntil(ErrorCode expected, DirectConnection admin, AbstractRequest.Builder<?> change)
            throws IOException {
        long startNs = System.nanoTime();
        succeed(admin, change);
        ClusterView.await(
                expected + " from all brokers",
                () -> BROKERS.stream()
                        .map(id -> new InetSocketAddress(
                                InetAddress.getLoopbackAddress(),
                                cluster.broker(id).port()))
                        .allMatch(address -> MetadataProbe.ask(address, "timed")
                                .orElseThrow()
                                .topicErrors()
                                .contains(expected)));
        return (System.nanoTime() - startNs) / 1_000_000;
    }

    private static CreateAclsRequest.Builder creation(AclBinding acl) {
        return new CreateAclsRequest.Builder(
                new CreateAclsRequestData().setCreations(List.of(CreateAclsRequest.aclCreation(acl))));
    }

    private static AbstractResponse succeed(DirectConnection connection, AbstractRequest.Builder<?> request)
            throws IOException {
        AbstractResponse response = connection.send(request);
        assertThat(response.errorCounts()).as("%s", response).containsOnlyKeys(Errors.NONE);
        return response;
    }

    private DirectConnection connectAsAdmin(BrokerProcess broker) throws IOException {
        return connect(broker, login("PLAIN", SecuredListeners.ADMIN));
    }

    private DirectConnection connect(BrokerProcess broker, Map<String, String> credentials) throws IOException {
        return new DirectConnection(listeners.client(broker, Listener.SASL_PLAINTEXT, credentials));
    }
}
