package io.moldau.cli.preflight;

import static java.util.Map.entry;

import io.moldau.cli.preflight.NeededClasses.Missing;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig.Named;
import io.moldau.config.ReporterConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Whether plug-ins find their classes in Moldau. They are loaded, and none of their code runs: it could take a port, a
 * file or a token from its twin in the running broker, or hang.
 */
final class PluginChecks {

    /** The key that stands for each {@code config.providers.NAME.class}. */
    static final String PROVIDERS = "config.providers";

    /** The key of the JAAS entries, which name login modules. */
    static final String JAAS = "sasl.jaas.config";

    private static final String KAFKA = "org.apache.kafka.";
    private static final String AUTH = KAFKA + "common.security.auth.";

    private static final Map<String, String> INTERFACES = Map.ofEntries(
            entry("authorizer.class.name", KAFKA + "server.authorizer.Authorizer"),
            entry("create.topic.policy.class.name", KAFKA + "server.policy.CreateTopicPolicy"),
            entry("alter.config.policy.class.name", KAFKA + "server.policy.AlterConfigPolicy"),
            entry("client.quota.callback.class", KAFKA + "server.quota.ClientQuotaCallback"),
            entry("replica.selector.class", KAFKA + "common.replica.ReplicaSelector"),
            entry(ReporterConfig.KEY, KAFKA + "common.metrics.MetricsReporter"),
            entry(PROVIDERS, KAFKA + "common.config.provider.ConfigProvider"),
            entry("principal.builder.class", AUTH + "KafkaPrincipalBuilder"),
            entry("sasl.server.callback.handler.class", AUTH + "AuthenticateCallbackHandler"),
            entry("sasl.client.callback.handler.class", AUTH + "AuthenticateCallbackHandler"),
            entry("sasl.login.callback.handler.class", AUTH + "AuthenticateCallbackHandler"),
            entry("sasl.login.class", AUTH + "Login"),
            entry(JAAS, "javax.security.auth.spi.LoginModule"),
            entry("ssl.engine.factory.class", AUTH + "SslEngineFactory"),
            entry("security.providers", AUTH + "SecurityProviderCreator"));

    /** What each installation of Kafka has. */
    private static final Pattern OF_KAFKA = Pattern.compile("(kafka|scala|com\\.yammer|org\\.apache\\.kafka)\\..*");

    private static final Pattern LIBRARY = Pattern.compile("((?:org\\.apache\\.kafka|com|org|io)\\.\\w+|\\w+).*");

    private static final int MAX_NAMED = 4;

    private final Supplier<? extends ClassLoader> loader;
    private final Supplier<List<Path>> findKafka;
    private final Report report;
    private List<Path> kafka = List.of();
    private boolean hasFailed;

    /**
     * Checks that have asked neither supplier yet.
     *
     * @param loader gives the class loader of plug-ins, or throws a {@link ConfigException}
     * @param findKafka gives the class path of the Kafka broker; empty if it is unknown
     */
    PluginChecks(Supplier<? extends ClassLoader> loader, Supplier<List<Path>> findKafka, Report report) {
        this.loader = loader;
        this.findKafka = findKafka;
        this.report = report;
    }

    /** Returns whether all of them load. */
    boolean examine(List<Named> plugins) {
        if (plugins.isEmpty()) {
            return true;
        }
        kafka = findKafka.get();
        try (URLClassLoader ofKafka =
                new URLClassLoader(kafka.stream().map(PluginChecks::url).toArray(URL[]::new), null)) {
            for (Named plugin : plugins) {
                try {
                    examine(plugin, loader.get(), ofKafka);
                } catch (ConfigException e) {
                    fails(plugin, String.valueOf(e.getMessage()), "install Moldau completely");
                } catch (RuntimeException e) {
                    fails(plugin, "its class files cannot be read: " + e, "install its jars again");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return !hasFailed;
    }

    private static URL url(Path entry) {
        try {
            return entry.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void examine(Named plugin, ClassLoader moldau, URLClassLoader ofKafka) {
        List<Missing> all = NeededClasses.of(plugin.className(), moldau, ofKafka);
        // What Kafka lacks as well, the plug-in does without.
        List<Missing> missing = all.stream()
                .filter(each -> kafka.isEmpty() ? each.isDirect() || isOfKafka(each) : each.atKafka() != null)
                .toList();
        List<Missing> needed = missing.stream()
                .filter(each -> each.isDirect() && (each.atKafka() != null || isOfKafka(each)))
                .toList();
        List<Missing> core = needed.stream()
                .filter(each -> each.name().startsWith(NeededClasses.CORE))
                .toList();
        Missing itself = all.stream()
                .filter(each -> each.name().equals(plugin.className()))
                .findFirst()
                .orElse(null);
        String flaw = itself == null ? flaw(plugin, moldau) : null;
        if (!core.isEmpty()) {
            fails(
                    plugin,
                    "it needs Kafka's core, which Moldau does not have: " + names(core),
                    "use a release of it that needs only kafka-clients, or do without it");
        } else if (itself != null) {
            fails(
                    plugin,
                    "the class is not in " + moldau,
                    itself.atKafka() != null
                            ? copy(missing)
                            : "correct the name, or put its jars there"
                                    + (kafka.isEmpty() ? "" : "; Kafka lacks it, too"));
        } else if (!needed.isEmpty()) {
            fails(
                    plugin,
                    "it needs "
                            + names(missing.stream().filter(Missing::isDirect).toList()),
                    copy(missing));
        } else if (flaw != null) {
            fails(
                    plugin,
                    flaw,
                    missing.isEmpty() ? "correct the setting, or install the plug-in completely" : copy(missing));
        } else if (!missing.isEmpty()) {
            report.warning(
                    "plug_in",
                    plugin + ": it loads, but may come to use " + names(missing),
                    "a call that does so fails, and the broker denies or refuses what the plug-in protects",
                    copy(missing));
        } else {
            report.examined("Plug-in: " + plugin + " loads, and finds the classes that its code uses");
        }
    }

    private static boolean isOfKafka(Missing missing) {
        return OF_KAFKA.matcher(missing.name()).matches();
    }

    /** Why no instance can be created; null if one can. */
    private static @Nullable String flaw(Named plugin, ClassLoader moldau) {
        try {
            Class<?> type = Class.forName(plugin.className(), false, moldau);
            String expected = INTERFACES.get(plugin.key());
            if (expected != null && !Class.forName(expected, false, moldau).isAssignableFrom(type)) {
                return "the class does not implement " + expected;
            }
            // Looking for a constructor has the JVM verify the class.
            boolean isPublic = Modifier.isPublic(type.getDeclaredConstructor().getModifiers());
            return isPublic && !Modifier.isAbstract(type.getModifiers())
                    ? null
                    : "the class is abstract, or its constructor is not public";
        } catch (NoSuchMethodException e) {
            return "the class has no constructor without arguments";
        } catch (ClassNotFoundException | LinkageError e) {
            return "the class does not load: " + e;
        }
    }

    /** All of a few classes, or else two of each library. */
    private static String names(List<Missing> classes) {
        List<String> shown = classes.stream()
                .map(Missing::name)
                .sorted(Comparator.comparing(name -> name.contains("$")))
                .collect(Collectors.groupingBy(name -> LIBRARY.matcher(name).replaceFirst("$1")))
                .values()
                .stream()
                .flatMap(names -> names.stream().limit(classes.size() <= MAX_NAMED ? MAX_NAMED : 2))
                .sorted()
                .toList();
        int more = classes.size() - shown.size();
        return String.join(", ", shown) + (more == 0 ? "" : " and " + more + " more");
    }

    private String copy(List<Missing> missing) {
        List<String> jars = kafka.stream()
                .filter(entry -> missing.stream().anyMatch(each -> isIn(each, entry)))
                .map(Path::toString)
                .distinct()
                .toList();
        return jars.isEmpty()
                ? "copy the jars with these classes from Kafka's libs to Moldau's libs; with KAFKA_HOME set, preflight"
                        + " names them"
                : "copy to Moldau's libs, or name in CLASSPATH: " + String.join(" ", jars);
    }

    private static boolean isIn(Missing missing, Path entry) {
        String file = Objects.toString(missing.atKafka());
        return file.startsWith("jar:" + url(entry) + "!")
                || file.startsWith(url(entry).toString());
    }

    private void fails(Named plugin, String problem, String remedy) {
        hasFailed = true;
        if (plugin.key().equals(ReporterConfig.KEY)) {
            report.warning(
                    "reporter",
                    plugin + ": " + problem,
                    "Moldau starts, and whatever the reporter feeds gets no more metrics from this broker",
                    remedy + "; or read Moldau's metrics through JMX, or from /metrics on moldau.http.port");
        } else {
            report.obstacle(
                    "plug_in",
                    plugin + ": " + problem,
                    "Moldau does not start, or denies what the plug-in protects",
                    remedy);
        }
    }
}
