package io.moldau.compat.security;

import static io.moldau.process.AccessRules.allow;
import static io.moldau.process.SecuredListeners.login;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.process.AccessRules;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Kdc;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.NativeCommand;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import io.moldau.protocol.security.TestAuthority;
import io.netty.pkitesting.X509Bundle;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each client produces, and consumes in a group, with each security protocol and SASL mechanism that it has. Only the
 * expected principal has ACLs for the topic and the group. The matrix is printed at the end.
 */
@Tag("chaos")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClientMatrixIT {
    private static final String INSTALL = " is not installed: run system-tests/clients/install.sh";
    private static final String PYTHON = "/usr/bin/python3";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearer";
    private static final String SERVICE = "kafka/localhost";
    private static final List<String> MECHANISMS =
            List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI");

    /** The reasons, by client and mechanism. */
    private static final Map<String, String> IMPOSSIBLE = Map.of(
            "kcat OAUTHBEARER", "kcat cannot be given a signed token, and Debian builds librdkafka without OIDC",
            "kafkajs GSSAPI", "kafkajs has no Kerberos");

    /** @param mechanism empty without SASL */
    private record Row(Listener listener, String mechanism) {
        static List<Row> all() {
            return Arrays.stream(Listener.values())
                    .flatMap(listener -> (listener.hasSasl() ? MECHANISMS : List.of(""))
                            .stream().map(mechanism -> new Row(listener, mechanism)))
                    .toList();
        }

        /** Each mechanism has a user of its name. */
        String user() {
            if (listener.hasSasl()) {
                return mechanism.toLowerCase(Locale.ROOT);
            }
            return listener == Listener.MTLS ? "certified" : "ANONYMOUS";
        }

        String topic(String client) {
            return user() + "-" + listener + "-" + client;
        }

        @Override
        public String toString() {
            return listener + " " + mechanism;
        }
    }

    /** A program that makes a {@link RoundTrip} for each file in a directory, and returns its output. */
    private interface Client {
        String run(String directory);
    }

    private final Path directory = BrokerFixture.freshDirectory("ClientMatrixIT");
    private final SecuredListeners listeners = new SecuredListeners("plain");
    private final X509Bundle certificate = listeners.authority().issue("CN=certified,O=Moldau");
    private final BrokerProcess broker = new BrokerProcess(BrokerKind.underTest(), directory);
    private final Map<String, Map<Row, String>> matrix = new TreeMap<>();
    private Kdc kdc;
    private OAuthServer oauth;

    @BeforeAll
    void start() throws Exception {
        assumeTrue(Kdc.isInstalled(), "MIT Kerberos" + INSTALL);
        kdc = new Kdc(directory.resolve("kdc"), "gssapi", SERVICE);
        oauth = new OAuthServer("oauthbearer", SecuredListeners.password("oauthbearer"));
        SecuredListeners.withSasl(broker, "gssapi.sasl.jaas.config", kdc.jaas(SERVICE));
        SecuredListeners.withSasl(broker, "oauthbearer.sasl.jaas.config", OAUTH + "LoginModule required;");
        SecuredListeners.withSasl(
                broker, "oauthbearer.sasl.server.callback.handler.class", OAUTH + "ValidatorCallbackHandler");
        listeners
                .configure(broker)
                .with("sasl.enabled.mechanisms", String.join(",", MECHANISMS))
                .with("sasl.kerberos.service.name", "kafka")
                .with("sasl.oauthbearer.jwks.endpoint.url", oauth.keysUrl())
                .with("sasl.oauthbearer.expected.issuer", OAuthServer.ISSUER)
                .with("sasl.oauthbearer.expected.audience", OAuthServer.AUDIENCE)
                .withJvmOptions("-Xmx256m", kdc.jvmOption(), oauth.jvmOption())
                .start();
        try (Admin admin = listeners.admin(broker)) {
            AccessRules.createUser(admin, "SCRAM-SHA-256", "scram-sha-256");
            AccessRules.createUser(admin, "SCRAM-SHA-512", "scram-sha-512");
            admin.createAcls(Row.all().stream()
                            .map(Row::user)
                            .distinct()
                            .flatMap(user -> Stream.of(
                                    allow(user, AclOperation.WRITE, ResourceType.TOPIC, user + "-*"),
                                    allow(user, AclOperation.READ, ResourceType.TOPIC, user + "-*"),
                                    allow(user, AclOperation.READ, ResourceType.GROUP, user + "-*")))
                            .toList())
                    .all()
                    .get();
            // This creates the offsets topic, for which some clients do not wait.
            admin.listConsumerGroupOffsets("any").all().get();
        }
    }

    @AfterAll
    void stop() {
        broker.close();
        Optional.ofNullable(oauth).ifPresent(OAuthServer::close);
        Optional.ofNullable(kdc).ifPresent(Kdc::close);
        print("", matrix.keySet().stream());
        Row.all()
                .forEach(row -> print(
                        row.toString(), matrix.values().stream().map(column -> column.getOrDefault(row, "FAILED"))));
        new TreeMap<>(IMPOSSIBLE).forEach((cell, reason) -> print(cell, Stream.of(reason)));
    }

    private static void print(String heading, Stream<String> cells) {
        System.out.printf(
                "ClientMatrixIT: %-30s%s%n",
                heading, cells.map("%-13s"::formatted).collect(Collectors.joining()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.8.2", "3.9.2", "4.3.1"})
    void kafkaClients(String version) throws Exception {
        String classPath = ClassPaths.oauthLibraries() + File.pathSeparator + ClassPaths.kafkaClients(version);
        check(
                "java-" + version,
                row -> javaSettings(row, !version.equals("2.8.2")),
                java(KafkaRoundTrip.class, classPath));
    }

    @Test
    void moldauClients() throws Exception {
        check("moldau", row -> javaSettings(row, true), java(MoldauRoundTrip.class, ClassPaths.moldauWithTests()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kcat", "confluent", "kafka-python"})
    void clientsOfDebian(String client) throws Exception {
        assumeTrue(
                NativeCommand.succeeds("kcat", "-V")
                        && NativeCommand.succeeds(PYTHON, "-c", "import confluent_kafka, gssapi, kafka"),
                "a client" + INSTALL);
        check(
                client,
                this::librdkafkaSettings,
                files -> NativeCommand.output(kdc.environment(), PYTHON, "clients/round_trip.py", client, files));
    }

    @Test
    void kafkajs() throws Exception {
        assumeTrue(NativeCommand.succeeds("node", "clients/node_modules/kafkajs"), "kafkajs" + INSTALL);
        check(
                "kafkajs",
                this::librdkafkaSettings,
                files -> NativeCommand.output(Map.of(), "node", "clients/kafkajs_round_trip.js", files));
    }

    @Test
    void aUserIsDeniedTheTopicsOfAnother() {
        Map<String, String> settings = javaSettings(new Row(Listener.SASL_PLAINTEXT, "PLAIN"), false);

        assertThatThrownBy(() -> new KafkaRoundTrip().run("gssapi-topic", settings))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
    }

    private void check(String name, Function<Row, Map<String, String>> settings, Client client) throws Exception {
        Map<Row, String> column = matrix.computeIfAbsent(name, any -> new HashMap<>());
        Path files = Files.createDirectories(directory.resolve(name));
        List<Row> rows = new ArrayList<>();
        for (Row row : Row.all()) {
            if (IMPOSSIBLE.containsKey(name + " " + row.mechanism())) {
                column.put(row, "impossible");
            } else {
                rows.add(row);
                Files.write(
                        files.resolve(row.topic(name)),
                        settings.apply(row).entrySet().stream()
                                .map(Object::toString)
                                .toList());
            }
        }
        try (Admin admin = listeners.admin(broker)) {
            admin.createTopics(rows.stream()
                            .map(row -> new NewTopic(row.topic(name), 1, (short) 1))
                            .toList())
                    .all()
                    .get();
            String output = client.run(files.toString());
            for (Row row : rows) {
                String topic = row.topic(name);
                boolean hasRead = output.contains(topic + " read " + String.join(" ", RoundTrip.VALUES) + "\n");
                boolean hasCommitted =
                        admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata().get().values().stream()
                                .anyMatch(committed -> committed.offset() == RoundTrip.VALUES.size());
                if (hasRead && hasCommitted) {
                    column.put(row, "ok");
                }
            }
            assertThat(column.keySet()).as(output).containsAll(rows);
        }
    }

    private Client java(Class<? extends RoundTrip> program, String classPath) {
        return files -> {
            JavaProcess process = JavaProcess.start(
                    program.getSimpleName(),
                    Path.of(files + ".out"),
                    List.of("-Xmx256m", Log4j.errors(directory), kdc.jvmOption(), oauth.jvmOption()),
                    classPath,
                    List.of(program.getName(), files));
            assertThat(process.awaitExit(Limits.HANG)).as(process::tail).isZero();
            return process.output();
        };
    }

    private Map<String, String> commonSettings(Row row) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("bootstrap.servers", listeners.address(broker, row.listener()));
        settings.put("security.protocol", row.listener().protocol());
        if (row.listener().hasSasl()) {
            settings.put("sasl.mechanism", row.mechanism());
            settings.put("sasl.kerberos.service.name", "kafka");
        }
        return settings;
    }

    private Map<String, String> javaSettings(Row row, boolean requestsTokens) {
        Map<String, String> settings = commonSettings(row);
        if (row.listener().hasTls()) {
            settings.putAll(listeners.authority().trustStore("JKS", directory.resolve("trust.jks")));
        }
        if (row.listener() == Listener.MTLS) {
            settings.putAll(TestAuthority.keyStore(certificate, "PKCS12", directory.resolve("client.p12")));
        }
        settings.putAll(
                switch (row.mechanism()) {
                    case "" -> Map.of();
                    case "GSSAPI" -> Map.of("sasl.jaas.config", kdc.jaas(row.user()));
                    case "OAUTHBEARER" ->
                        requestsTokens
                                ? Map.of(
                                        "sasl.oauthbearer.token.endpoint.url",
                                        oauth.tokenUrl(),
                                        "sasl.login.callback.handler.class",
                                        OAUTH + "LoginCallbackHandler",
                                        "sasl.jaas.config",
                                        OAUTH
                                                + "LoginModule required clientId=\"%s\" clientSecret=\"%s\";"
                                                        .formatted(row.user(), SecuredListeners.password(row.user())))
                                : Map.of(
                                        "sasl.login.callback.handler.class",
                                        GivenTokenLogin.class.getName(),
                                        "sasl.jaas.config",
                                        OAUTH + "LoginModule required token=\"" + oauth.token() + "\";");
                    default -> login(row.mechanism(), row.user());
                });
        return settings;
    }

    /** The programs on kafka-python and kafkajs translate these. */
    private Map<String, String> librdkafkaSettings(Row row) {
        Map<String, String> settings = commonSettings(row);
        if (row.listener().hasTls()) {
            settings.put(
                    "ssl.ca.location",
                    file("authority.pem", listeners.authority().certificatePem()));
        }
        if (row.listener() == Listener.MTLS) {
            settings.put("ssl.certificate.location", file("client.pem", certificate.getCertificatePEM()));
            settings.put("ssl.key.location", file("client.key", certificate.getPrivateKeyPEM()));
        }
        settings.putAll(
                switch (row.mechanism()) {
                    case "" -> Map.of();
                    case "GSSAPI" -> Map.of("sasl.kerberos.min.time.before.relogin", "0"); // the ticket exists
                    case "OAUTHBEARER" -> Map.of("sasl.oauthbearer.config", oauth.token());
                    default ->
                        Map.of("sasl.username", row.user(), "sasl.password", SecuredListeners.password(row.user()));
                });
        return settings;
    }

    private String file(String name, String content) {
        try {
            return Files.writeString(directory.resolve(name), content).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
