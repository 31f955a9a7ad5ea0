package io.moldau.cli.process;

import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigException;
import io.moldau.config.file.TextFile;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The settings in the {@code KAFKA_*} variables of Apache's container image. */
final class ContainerVariables {

    private static final String PREFIX = "KAFKA_";
    private static final Path SECRETS = Path.of("/etc/kafka/secrets");
    private static final int MAX_PASSWORD_BYTES = 4096;

    /** Those of the JVM and of logging, and those that Kubernetes adds for a service whose name begins with "kafka". */
    private static final Pattern NO_SETTING = Pattern.compile("VERSION|HOME|DEBUG|(.*_)?OPTS|JMX_(PORT|HOSTNAME)"
            + "|(TOOLS_)?LOG4J_.*|(.*_)?SERVICE_(HOST|PORT(_.*)?)|(.*_)?PORT_\\d+_(TCP|UDP)(_.*)?");

    /** A variable that names a file in {@link #SECRETS}, and the key that gets the file's path. */
    private static final Map<String, String> FILES = Map.of(
            "SSL_KEYSTORE_FILENAME", "ssl.keystore.location", "SSL_TRUSTSTORE_FILENAME", "ssl.truststore.location");

    /** The same for the keys that get the file's content. */
    private static final Map<String, String> PASSWORDS = Map.of(
            "SSL_KEYSTORE_CREDENTIALS", "ssl.keystore.password",
            "SSL_KEY_CREDENTIALS", "ssl.key.password",
            "SSL_TRUSTSTORE_CREDENTIALS", "ssl.truststore.password");

    private ContainerVariables() {}

    /**
     * The keys with their values.
     *
     * @throws Failure if a file with a password cannot be read
     */
    static Map<String, String> settings(Map<String, String> environment) {
        Map<String, String> settings = new TreeMap<>();
        environment.forEach((variable, value) -> {
            String name = variable.startsWith(PREFIX) ? variable.substring(PREFIX.length()) : "";
            if (FILES.containsKey(name)) {
                settings.put(FILES.get(name), SECRETS.resolve(value).toString());
            } else if (PASSWORDS.containsKey(name)) {
                settings.put(PASSWORDS.get(name), password(variable, SECRETS.resolve(value)));
            } else if (!name.isEmpty() && !NO_SETTING.matcher(name).matches() && !value.startsWith("tcp://")) {
                settings.put(key(name), value.strip());
            }
        });
        return settings;
    }

    /** One underscore is a dot, two are an underscore, three a dash. */
    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT)
                .replace('_', '.')
                .replace("...", "-")
                .replace("..", "_");
    }

    private static String password(String variable, Path file) {
        try {
            return TextFile.read(file, MAX_PASSWORD_BYTES).replaceAll("[\r\n]+$", "");
        } catch (ConfigException e) {
            throw new Failure(variable + " names " + file + ", which cannot be read: " + e.getMessage(), e);
        }
    }
}
