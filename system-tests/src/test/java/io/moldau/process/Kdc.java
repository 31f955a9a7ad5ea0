package io.moldau.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** MIT's Kerberos key distribution centre on loopback, with a realm and files of its own. Needs no root. */
public final class Kdc implements AutoCloseable {
    private static final String REALM = "MOLDAU.TEST";
    private static final String SERVER = "/usr/sbin/krb5kdc";
    private static final String ADMIN = "/usr/sbin/kadmin.local";
    private static final String KINIT = "/usr/bin/kinit";

    private final Path directory;
    private final Path settings;
    private final Process process;

    /**
     * Starts a KDC, and waits until it has issued a ticket for the client.
     *
     * @param client the principal, without the realm, as which programs with {@link #environment} authenticate
     * @param service the principal of the brokers
     */
    public Kdc(Path directory, String client, String service) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.settings =
                Files.writeString(directory.resolve("krb5.conf"), """
                [libdefaults]
                default_realm = %1$s
                dns_lookup_kdc = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                rdns = false
                udp_preference_limit = 1
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                  kdc_listen = 127.0.0.1:%2$d
                  kdc_tcp_listen = 127.0.0.1:%2$d
                  database_name = %3$s/principals
                  key_stash_file = %3$s/stash
                }
                [logging]
                kdc = STDERR
                """.formatted(REALM, Ports.free(), directory));
        NativeCommand.output(environment(), "/usr/sbin/kdb5_util", "create", "-s", "-P", "master-secret");
        for (String principal : List.of(client, service)) {
            NativeCommand.output(environment(), ADMIN, "addprinc", "-randkey", principal);
            NativeCommand.output(environment(), ADMIN, "ktadd", "-k", keytab(principal), principal);
        }
        this.process = NativeCommand.start(environment(), directory.resolve("kdc.out"), SERVER, "-n");
        try {
            Awaitility.await("a ticket")
                    .atMost(Limits.HANG)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> NativeCommand.output(environment(), KINIT, "-k", "-t", keytab(client), client));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    public static boolean isInstalled() {
        return Stream.of(SERVER, ADMIN, KINIT).map(Path::of).allMatch(Files::isExecutable);
    }

    /** The variables with which MIT's library finds the realm and the client's ticket. */
    public Map<String, String> environment() {
        return Map.of(
                "KRB5_CONFIG",
                settings.toString(),
                "KRB5_KDC_PROFILE",
                settings.toString(),
                "KRB5CCNAME",
                "FILE:" + directory.resolve("tickets"));
    }

    /** The option with which a JVM finds the realm. */
    public String jvmOption() {
        return "-Djava.security.krb5.conf=" + settings;
    }

    /** The {@code sasl.jaas.config} that logs in from the keytab of a principal. */
    public String jaas(String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                + " keyTab=\"%s\" principal=\"%s@%s\";".formatted(keytab(principal), principal, REALM);
    }

    private String keytab(String principal) {
        return directory.resolve(principal.replace('/', '-') + ".keytab").toString();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
