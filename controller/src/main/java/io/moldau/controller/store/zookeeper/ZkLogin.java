package io.moldau.controller.store.zookeeper;

import io.moldau.config.ConfigException;
import io.moldau.config.file.JaasFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.X509Util;
import org.jspecify.annotations.Nullable;

/**
 * SASL to ZooKeeper, by the JAAS section {@code Client}. ZooKeeper's client reads only the JAAS configuration of the
 * process, so this class takes its place: it adds one section with the checked modules.
 */
final class ZkLogin extends Configuration {
    private static final String SECTION = "MoldauZooKeeperClient";
    private static final String DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule";
    private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";
    /** Login modules that only supply a name and a password. Kafka's are not on the class path. */
    private static final Set<String> WITH_PASSWORD = Set.of(
            DIGEST,
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            "org.apache.kafka.common.security.scram.ScramLoginModule");

    private final Configuration others;
    private final List<AppConfigurationEntry> modules;

    private ZkLogin(Configuration others, List<AppConfigurationEntry> modules) {
        this.others = others;
        this.modules = modules;
    }

    /**
     * Switches SASL on if there is a section for it. Blocks for one login.
     *
     * @param file null for the JAAS configuration of the process, which need not have the section
     * @return whether the client authenticates
     * @throws ConfigException if the login fails: ZooKeeper's client would continue without one
     */
    static boolean configure(ZKClientConfig client, @Nullable Path file) {
        String name = client.getProperty(
                ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
        AppConfigurationEntry[] section = read(file).getAppConfigurationEntry(name);
        if (section == null && file == null) {
            client.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
            return false;
        } else if (section == null) {
            throw problem(name, "is missing in " + file);
        } else if (!client.isSaslClientEnabled()) {
            throw problem(name, "contradicts the system property zookeeper.sasl.client=false");
        }
        ZkLogin login = new ZkLogin(
                read(null),
                Stream.of(section).map(module -> checked(name, module)).toList());
        try {
            LoginContext trial = new LoginContext(SECTION, null, null, login);
            trial.login();
            trial.logout();
        } catch (LoginException e) {
            throw problem(name, "cannot log in: " + e.getMessage());
        }
        Configuration.setConfiguration(login);
        client.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, SECTION);
        if (login.modules.stream()
                .anyMatch(module -> module.getLoginModuleName().equals(DIGEST))) {
            // It forbids DIGEST-MD5, and is on by default in ZooKeeper 3.9 but off in the 3.8 of Kafka.
            client.setProperty(X509Util.FIPS_MODE_PROPERTY, System.getProperty(X509Util.FIPS_MODE_PROPERTY, "false"));
        }
        return true;
    }

    private static Configuration read(@Nullable Path file) {
        try {
            return file == null ? Configuration.getConfiguration() : JaasFile.read(file);
        } catch (SecurityException e) {
            // The JDK's message quotes the file, which has passwords.
            throw new ConfigException(
                    System.getProperty("java.security.auth.login.config") + " is not a readable JAAS file");
        }
    }

    /** No other class is loaded (CVE-2023-25194). */
    private static AppConfigurationEntry checked(String section, AppConfigurationEntry module) {
        String name = module.getLoginModuleName();
        if (name.equals(KERBEROS)) {
            return module;
        } else if (!WITH_PASSWORD.contains(name)) {
            throw problem(section, "has the login module " + name + "; use " + DIGEST + " or " + KERBEROS);
        } else if (!module.getOptions().keySet().containsAll(Set.of("username", "password"))) {
            throw problem(section, "needs the options username and password");
        }
        return new AppConfigurationEntry(DIGEST, module.getControlFlag(), module.getOptions());
    }

    private static ConfigException problem(String section, String text) {
        return new ConfigException("the JAAS section " + section + " for ZooKeeper " + text);
    }

    @Override
    public AppConfigurationEntry @Nullable [] getAppConfigurationEntry(String name) {
        return name.equals(SECTION)
                ? modules.toArray(AppConfigurationEntry[]::new)
                : others.getAppConfigurationEntry(name);
    }
}
