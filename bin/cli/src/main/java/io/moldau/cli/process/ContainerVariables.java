package io.moldau.cli.process;

import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigException;
import io.moldau.config.file.TextFile;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The settings in the {@code KAFKA_*} variables of Apache's container image. */
final class ContainerVariables {

    private static final String PREFIX = "KAFKA_";
    private static final String BITNAMI = "CFG_";
    private static final Pattern PROTECTION =
            Pattern.compile("(^|_)(SSL|SASL|AUTHORIZER|ACL|PRINCIPAL|POLICY_CLASS)(_|$)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(\\\\|n|\\r?\\n[ \\t]*)");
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
     * @param inFile the keys of the mounted file
     * @throws Failure if a file with a password cannot be read, or a protection would be missing
     */
    static Map<String, String> settings(
            Map<String, String> environment, Set<String> inFile, Consumer<String> warnings) {
        Map<String, String> variables = new TreeMap<>();
        environment.forEach((variable, value) -> {
            String name = variable.startsWith(PREFIX) ? variable.substring(PREFIX.length()) : "";
            if (!name.isEmpty() && !NO_SETTING.matcher(name).matches() && !value.startsWith("tcp://")) {
                variables.put(name, value);
            }
        });
        Map<String, String> settings = new TreeMap<>();
        variables.forEach((name, value) -> {
            if (!FILES.containsKey(name) && !PASSWORDS.containsKey(name) && !name.startsWith(BITNAMI)) {
                settings.put(key(name), unescaped(value).strip());
            }
        });
        addSecrets(variables, settings, warnings);
        addBitnamis(variables, settings, inFile, warnings);
        return settings;
    }

    /** Apache's image reads these variables only if it advertises a listener whose name ends in SSL; then they win. */
    private static void addSecrets(
            Map<String, String> variables, Map<String, String> settings, Consumer<String> warnings) {
        boolean hasTls = variables.getOrDefault("ADVERTISED_LISTENERS", "").contains("SSL://");
        boolean asksClients = variables.getOrDefault("SSL_CLIENT_AUTH", "").matches("(?s).*(required|requested).*");
        variables.forEach((name, file) -> {
            String key = FILES.getOrDefault(name, PASSWORDS.get(name));
            boolean isRead = hasTls && (asksClients || !name.contains("TRUSTSTORE"));
            if (key == null || file.isBlank() || (!isRead && settings.containsKey(key))) {
                return;
            }
            try {
                Path path = SECRETS.resolve(file);
                settings.put(key, FILES.containsKey(name) ? path.toString() : password(PREFIX + name, path));
            } catch (Failure e) {
                if (isRead) {
                    throw e;
                }
                warnings.accept("ignored: " + e.getMessage());
            }
        });
    }

    /**
     * Bitnami's variables count where no others describe the cluster; beside those Apache's image ignores them. Its users,
     * certificates and volume are in places of its own, so its protections and directories cannot be taken over.
     */
    private static void addBitnamis(
            Map<String, String> variables,
            Map<String, String> settings,
            Set<String> inFile,
            Consumer<String> warnings) {
        boolean isDescribed = Stream.of("process.roles", "zookeeper.connect", KraftNode.QUORUM)
                .anyMatch(key ->
                        inFile.contains(key) || !settings.getOrDefault(key, "").isEmpty());
        variables.forEach((name, value) -> {
            boolean asksClients = name.equals("TLS_CLIENT_AUTH") && !value.equals("none");
            if (!name.startsWith(BITNAMI) && !asksClients) {
                return;
            }
            String plain = asksClients ? "SSL_CLIENT_AUTH" : name.substring(BITNAMI.length());
            boolean isSet = inFile.contains(key(plain)) || variables.containsKey(plain);
            String used = value.replaceAll("\\b(\\w+):\\1\\b", ""); // most maps of protocols list them all
            if (!isSet
                    && !value.isBlank()
                    && (PROTECTION.matcher(plain).find() || used.matches("(?is).*(SSL|SASL).*"))) {
                throw new Failure(PREFIX + name
                        + " is a variable of Bitnami's image, and the broker would start without"
                        + " that protection. Set " + PREFIX + plain + " and the other variables of Apache's image");
            } else if (isSet || isDescribed || plain.startsWith("LOG_DIR")) {
                warnings.accept("ignored: " + PREFIX + name + " is a variable of Bitnami's image; Apache's has "
                        + PREFIX + plain);
            } else if (!value.isBlank()) {
                settings.put(key(plain), value.strip());
            }
        });
    }

    /** Apache's image writes each value into a properties file, where these escapes have a meaning. */
    private static String unescaped(String value) {
        return ESCAPE.matcher(value)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group().charAt(1)) {
                            case '\\' -> "\\";
                            case 'n' -> "\n";
                            default -> "";
                        }));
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
