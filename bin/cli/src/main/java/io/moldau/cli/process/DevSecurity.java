package io.moldau.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.admin.ZooKeeperUsers;
import io.moldau.cli.common.Failure;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.protocol.security.Principal;
import io.moldau.server.BrokerLauncher.RunningBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of {@code moldau dev --secure}, in a directory that only its user may read: a certificate for this machine,
 * the password of the super user, and the properties of a client. Later starts use them again.
 */
final class DevSecurity {
    private static final String USER = "admin";
    private static final String MECHANISM = "SCRAM-SHA-512";
    private static final String ALIAS = "broker";
    private static final int PASSWORD_BYTES = 16;

    /** Kafka's tools read properties as Latin-1. */
    private static final Pattern NEEDS_ESCAPE = Pattern.compile("[^ -~]|\\\\");

    private final Path directory;
    private final Path keyStore;
    private final Path certificate;
    private final String password;

    /** Creates the files that are missing. */
    DevSecurity(Path directory) throws IOException {
        this.directory = directory;
        this.keyStore = directory.resolve("broker.p12").toAbsolutePath();
        this.certificate = directory.resolve("certificate.pem").toAbsolutePath();
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        Path passwordFile = directory.resolve("password").toAbsolutePath();
        if (!Stream.of(passwordFile, keyStore, certificate).allMatch(Files::exists)) {
            create(passwordFile);
        }
        this.password = Files.readString(passwordFile).strip();
        Files.writeString(consoleFile(), clientProperties());
    }

    /** The certificate comes last: it shows that the rest is complete. */
    private void create(Path passwordFile) throws IOException {
        Files.deleteIfExists(certificate);
        Files.deleteIfExists(keyStore);
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        Files.writeString(passwordFile, HexFormat.of().formatHex(random) + "\n");
        keytool(
                passwordFile,
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=localhost",
                "-validity",
                "3650",
                "-ext",
                "san=dns:localhost,ip:127.0.0.1,ip:::1");
        keytool(passwordFile, "-exportcert", "-rfc", "-file", certificate.toString());
    }

    /** The JDK has no API that makes certificates. */
    private void keytool(Path passwordFile, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString()));
        command.addAll(List.of(arguments));
        command.addAll(
                List.of("-alias", ALIAS, "-keystore", keyStore.toString(), "-storepass:file", passwordFile.toString()));
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        keytool.getOutputStream().close();
        String output = new String(keytool.getInputStream().readAllBytes(), UTF_8);
        if (keytool.onExit().join().exitValue() != 0) {
            throw new Failure("keytool cannot make a certificate: " + output.strip());
        }
    }

    /** The settings of a broker with one listener, SASL_SSL. A console without a login shows no records. */
    Map<String, String> brokerSettings(boolean hasLogin) {
        Map<String, String> settings = new HashMap<>();
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", certificate.toString());
        settings.put("security.inter.broker.protocol", "SASL_SSL");
        settings.put("ssl.keystore.type", "PKCS12");
        settings.put("ssl.keystore.location", keyStore.toString());
        settings.put("ssl.keystore.password", password);
        settings.put("sasl.enabled.mechanisms", MECHANISM);
        settings.put("sasl.mechanism.inter.broker.protocol", MECHANISM);
        settings.put("listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config", jaas());
        settings.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
        settings.put("super.users", Principal.user(USER).toString());
        settings.put("moldau.http.client.config", consoleFile().toString());
        settings.put("moldau.http.ssl.enable", Boolean.toString(hasLogin));
        settings.put("moldau.http.login.enable", Boolean.toString(hasLogin));
        settings.put("moldau.http.messages.enable", Boolean.toString(hasLogin));
        return settings;
    }

    /** Creates the super user, whose credentials the other brokers use as well. A quorum does that by itself. */
    void createUser(RunningBroker first) {
        ZooKeeperUsers.create(ZkAddress.parse(first.zooKeeper()), USER, password);
    }

    void writeClientFile(RunningBroker first) throws IOException {
        Files.writeString(
                clientFile(),
                "bootstrap.servers=" + first.advertised().get(0).hostAndPort() + "\n" + clientProperties());
    }

    /** Tells how to log in to the console. */
    String login() {
        return "log in as " + USER + " with the password in " + directory.resolve("password");
    }

    /** The client properties for Moldau's commands, Kafka's tools, kafka-clients and kcat. */
    Path clientFile() {
        return directory.resolve("client.properties");
    }

    /** The client properties of the HTTP port. They omit the address, which is not known before the start. */
    private Path consoleFile() {
        return directory.resolve("console.properties");
    }

    private String clientProperties() {
        String escaped = NEEDS_ESCAPE
                .matcher(certificate.toString())
                .replaceAll(found ->
                        found.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
        return """
                security.protocol=SASL_SSL
                sasl.mechanism=%s

                # For kcat and other users of librdkafka
                ssl.ca.location=%s
                sasl.username=%s
                sasl.password=%s

                # For Java. kcat would refuse these lines, so each follows a # and a carriage return,
                # which ends the comment for Java alone.
                #\rssl.truststore.type=PEM
                #\rssl.truststore.location=%s
                #\rsasl.jaas.config=%s
                """.formatted(MECHANISM, certificate, USER, password, escaped, jaas());
    }

    private String jaas() {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + USER + "\" password=\""
                + password + "\";";
    }
}
