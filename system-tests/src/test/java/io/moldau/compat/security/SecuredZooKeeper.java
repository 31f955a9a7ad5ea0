package io.moldau.compat.security;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperProcess;
import io.moldau.protocol.security.TestAuthority;
import io.netty.pkitesting.CertificateBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

/**
 * A ZooKeeper process with mutual TLS and SASL, and what its clients need. A plain port serves the tests themselves.
 */
final class SecuredZooKeeper implements AutoCloseable {
    static final String PASSWORD = "zk-secret";
    static final String JAAS_OPTION = "-Djava.security.auth.login.config=";
    private static final String SUPER_USER = "super:test";

    final Path directory = Files.createDirectories(BrokerFixture.freshDirectory("SecuredZooKeeper"));
    final int tlsPort = Ports.free();
    private final Map<String, String> tls = new TreeMap<>(Map.of(
            "zookeeper.ssl.client.enable",
            "true",
            "zookeeper.clientCnxnSocket",
            "org.apache.zookeeper.ClientCnxnSocketNetty"));
    private final ZooKeeperProcess process;

    /** The server's certificate has the name localhost and no address. */
    SecuredZooKeeper() throws Exception {
        TestAuthority authority = new TestAuthority("ZooKeeper's authority");
        TestAuthority.keyStore(
                authority.issue(new CertificateBuilder().subject("CN=zookeeper").addSanDnsName("localhost")),
                "JKS",
                directory.resolve("server.jks"));
        authority
                .trustStore("JKS", directory.resolve("trust.jks"))
                .forEach((key, value) -> tls.put("zookeeper." + key, value));
        TestAuthority.keyStore(authority.issue("CN=brokers"), "PKCS12", directory.resolve("client.store"))
                .forEach((key, value) -> tls.put("zookeeper." + key, value));
        String settings = """
    secureClientPort=%d
    secureClientPortAddress=127.0.0.1
    serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
    authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
    ssl.keyStore.location=%2$s/server.jks
    ssl.keyStore.password=%3$s
    ssl.trustStore.location=%2$s/trust.jks
    ssl.trustStore.password=%3$s
    DigestAuthenticationProvider.superDigest=%4$s
    """.formatted(
                tlsPort, directory, TestAuthority.PASSWORD, DigestAuthenticationProvider.generateDigest(SUPER_USER));
        process = ZooKeeperProcess.start(directory, settings, JAAS_OPTION + serverJaas(PASSWORD));
    }

    private Path serverJaas(String password) throws IOException {
        return Files.writeString(
                directory.resolve("server.jaas"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_kafka=\"%s\"; };"
                        .formatted(password));
    }

    void restartExpecting(String password) throws IOException {
        process.kill9();
        serverJaas(password);
        process.restart();
    }

    Path clientJaas(String password) throws IOException {
        return Files.writeString(directory.resolve(password.hashCode() + ".jaas"), """
    Client {
      org.apache.kafka.common.security.plain.PlainLoginModule required username="kafka" password="%s";
    };
    """.formatted(password));
    }

    String plain(String chroot) {
        return process.connect() + chroot;
    }

    String secure(String chroot) {
        return "localhost:" + tlsPort + chroot;
    }

    /** A broker, not started, with TLS, SASL and ACLs. */
    BrokerProcess broker(BrokerKind kind, String chroot) throws IOException {
        BrokerProcess broker = new BrokerProcess(kind, BrokerFixture.freshDirectory("SecuredZooKeeper-" + kind));
        tls.forEach(broker::with);
        return broker.with("zookeeper.connect", secure(chroot))
                .with("zookeeper.set.acl", "true")
                .withJvmOptions("-Xmx256m", JAAS_OPTION + clientJaas(PASSWORD));
    }

    /** The options with which a command has the identity of the brokers. */
    List<String> options(String chroot) throws IOException {
        Path file = Files.write(
                directory.resolve("tls.properties"),
                tls.entrySet().stream().map(Object::toString).toList());
        return List.of(
                "--zookeeper=" + secure(chroot),
                "--zk-tls-config-file=" + file,
                "--zk-jaas-file=" + clientJaas(PASSWORD));
    }

    /** The ACLs of a chroot and all nodes below it, by path; a star stands for token ids and sequence numbers. */
    Map<String, Set<String>> acls(String chroot) throws Exception {
        ZooKeeper client = new ZooKeeper(process.connect(), Limits.HANG_MS, event -> {});
        try {
            client.addAuthInfo("digest", SUPER_USER.getBytes(StandardCharsets.UTF_8));
            Map<String, Set<String>> acls = new TreeMap<>();
            for (String path : ZKUtil.listSubTreeBFS(client, chroot)) {
                Set<String> found = acls.computeIfAbsent(
                        path.substring(chroot.length()).replaceAll("(?<=/tokens/).*|\\d{10}$", "*"),
                        any -> new TreeSet<>());
                client.getACL(path, null)
                        .forEach(acl -> found.add(acl.getId().getScheme() + ":"
                                + acl.getId().getId() + ":" + ZKUtil.getPermString(acl.getPerms())));
            }
            return acls;
        } finally {
            client.close();
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
