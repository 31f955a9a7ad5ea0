package io.moldau.protocol.security.sasl;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The login modules of one section of a JAAS file, or of one {@code sasl.jaas.config}. Their names select options and
 * are not loaded as classes here (CVE-2023-25194). Problems quote no option: a misplaced quote turns a part of a password
 * into a name. Immutable.
 */
final class Jaas {
    static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
    static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule";
    static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule";
    static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";

    private static final Logger LOG = LoggerFactory.getLogger(Jaas.class);
    private static final String KEY = "sasl.jaas.config";
    private static final String FILE = "java.security.auth.login.config";
    private static final List<String> ALLOWED = List.of(PLAIN, SCRAM, OAUTH, KERBEROS);
    private static final Set<String> FLAGS = Set.of("required", "requisite", "sufficient", "optional");

    private record LoginModule(String name, Map<String, ?> options) {}

    private final String source;
    private final List<LoginModule> modules;

    private Jaas(String source, List<LoginModule> modules) {
        this.source = source;
        this.modules = modules;
    }

    /** The names of the modules that are not built in. */
    List<String> foreign() {
        return modules.stream()
                .map(LoginModule::name)
                .filter(name -> !ALLOWED.contains(name))
                .toList();
    }

    /** @throws ConfigException if a module is not built in */
    Jaas builtIn() {
        List<String> foreign = foreign();
        if (!foreign.isEmpty()) {
            throw problem("the login module " + foreign.get(0) + " is not one of " + String.join(", ", ALLOWED));
        }
        return this;
    }

    /** The modules of a listener for one mechanism; none if neither the settings nor the file have any. */
    static Jaas ofListener(Settings broker, String listener, String mechanism, Supplier<Configuration> file) {
        String key = ("listener.name." + listener + "." + mechanism + "." + KEY).toLowerCase(Locale.ROOT);
        String text = broker.ofListener(listener, mechanism).findString(KEY);
        if (text != null) {
            if (broker.isSetFor(listener, mechanism.toLowerCase(Locale.ROOT) + "." + KEY)) {
                return parse(key, text);
            }
            // Kafka ignores it, too: to use it would admit users whom the other brokers refuse.
            LOG.warn("{} has no effect on a broker without the listener and the mechanism: use {}", KEY, key);
        }
        return ofFile(file, key, listener.toLowerCase(Locale.ROOT) + ".KafkaServer", "KafkaServer");
    }

    /** The modules of a client; none if neither the settings nor the file have any. */
    static Jaas ofClient(Settings client, Supplier<Configuration> file) {
        String text = client.findString(KEY);
        return text == null ? ofFile(file, KEY, "KafkaClient") : parse(KEY, text);
    }

    private static Jaas ofFile(Supplier<Configuration> file, String key, String... sections) {
        try {
            for (String section : sections) {
                AppConfigurationEntry[] entries = file.get().getAppConfigurationEntry(section);
                if (entries != null) {
                    return new Jaas(
                            "section " + section + " of " + FILE,
                            Stream.of(entries)
                                    .map(entry -> new LoginModule(entry.getLoginModuleName(), entry.getOptions()))
                                    .toList());
                }
            }
        } catch (SecurityException e) {
            // The JDK's message quotes the file.
            Matcher line = Pattern.compile("Line (\\d+):").matcher(String.valueOf(e.getMessage()));
            throw new ConfigException(FILE + "=" + System.getProperty(FILE) + ": "
                    + (line.find() ? "syntax error in line " + line.group(1) : "is not a readable JAAS file"));
        }
        return new Jaas(key + " (or section " + String.join(" or ", sections) + " of " + FILE + ")", List.of());
    }

    /** Reads the value of a key. Quotes, escapes and comments are those of {@link StreamTokenizer}, as in Kafka. */
    static Jaas parse(String key, String text) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        "$-_".chars().forEach(letter -> tokens.wordChars(letter, letter));
        tokens.slashStarComments(true);
        tokens.slashSlashComments(true);
        try {
            return new Jaas(key, List.of(module(tokens)));
        } catch (IOException e) {
            throw new ConfigException(
                    key + ": " + e.getMessage() + "; the form is: LoginModule required name=\"value\";");
        }
    }

    private static LoginModule module(StreamTokenizer tokens) throws IOException {
        String module = nextText(tokens);
        String flag = nextText(tokens);
        if (module == null || flag == null || !FLAGS.contains(flag.toLowerCase(Locale.ROOT))) {
            throw new IOException("does not begin with a login module and a control flag");
        }
        Map<String, String> options = new HashMap<>();
        for (String name = nextText(tokens); name != null; name = nextText(tokens)) {
            String value = tokens.nextToken() == '=' ? nextText(tokens) : null;
            if (value == null) {
                throw new IOException("option " + (options.size() + 1) + " has no value, or one that needs quotes");
            }
            options.put(name, value);
        }
        if (tokens.ttype != ';') {
            throw new IOException("an option or the final semicolon is missing after " + options.size() + " options");
        }
        if (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            throw new IOException("text follows the semicolon");
        }
        return new LoginModule(module, options);
    }

    /** The next token if it is a word or quoted, otherwise null. */
    private static @Nullable String nextText(StreamTokenizer tokens) throws IOException {
        tokens.nextToken();
        return tokens.sval;
    }

    /**
     * The options of the modules with these names. Where modules repeat an option, the first one counts.
     *
     * @throws ConfigException if there is no such module
     */
    Map<String, String> options(String... names) {
        List<LoginModule> named = modules.stream()
                .filter(module -> List.of(names).contains(module.name()))
                .toList();
        if (named.isEmpty()) {
            throw problem("must have the login module " + names[0]);
        }
        Map<String, String> options = new TreeMap<>();
        named.forEach(module -> module.options().forEach((name, value) -> options.putIfAbsent(name, value.toString())));
        return options;
    }

    /** The value of an option that one of these modules must have; not empty. */
    String required(String option, String... names) {
        String value = options(names).getOrDefault(option, "");
        if (value.isEmpty()) {
            throw problem("must have the option " + option);
        }
        return value;
    }

    /** The options of a module whose names begin with a prefix, by the rest of their names. */
    Map<String, String> prefixed(String prefix, String module) {
        Map<String, String> found = new TreeMap<>();
        options(module).forEach((name, value) -> {
            if (name.startsWith(prefix)) {
                found.put(name.substring(prefix.length()), value);
            }
        });
        return found;
    }

    boolean has(String module) {
        return modules.stream().anyMatch(other -> other.name().equals(module));
    }

    /** A problem that says where these modules are configured. */
    ConfigException problem(String text) {
        return new ConfigException(source + ": " + text);
    }
}
