package io.moldau.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings of plug-ins: which classes of others a broker loads, and how it calls them.
 *
 * @param classes by the names of their settings
 * @param timeoutMs how long a caller waits for a plug-in
 * @param threads the most threads of one plug-in
 * @param decisionTtlMs how long a connection remembers what an authorizer has allowed; 0 for not at all
 */
public record PluginConfig(List<Named> classes, int timeoutMs, int threads, int decisionTtlMs) {

    /** The key of {@link #timeoutMs}. */
    public static final String TIMEOUT = "moldau.plugin.timeout.ms";

    /** The key of {@link #threads}. */
    public static final String THREADS = "moldau.plugin.threads";

    private static final List<Kind> KINDS = List.of(
            // One line for each key.
            new Kind(AuthenticationClasses.BUILDER, AuthenticationClasses.BUILT_IN),
            new Kind(AuthenticationClasses.SERVER_HANDLER, AuthenticationClasses.BUILT_IN),
            new Kind(AuthenticationClasses.LOGIN_HANDLER, AuthenticationClasses.BUILT_IN),
            new Kind(AuthenticationClasses.LOGIN, AuthenticationClasses.BUILT_IN),
            new Kind(AuthenticationClasses.CLIENT_HANDLER, AuthenticationClasses.BUILT_IN),
            new Kind(ReporterConfig.KEY, ReporterConfig.BUILT_IN),
            new Kind(SslConfig.PROVIDERS, List.of()),
            new Kind(SslConfig.ENGINE_FACTORY, List.of(SslConfig.DEFAULT_ENGINE_FACTORY)),
            new Kind("replica.selector.class", ReplicationConfig.SELECTORS),
            new Kind("client.quota.callback.class", List.of()),
            new Kind("create.topic.policy.class.name", List.of()),
            new Kind("alter.config.policy.class.name", List.of()),
            new Kind("authorizer.class.name", AuthorizerConfig.CLASSES));

    /**
     * A class that Moldau does not have built in.
     *
     * @param setting as it is written, perhaps with the prefix of a listener and a mechanism
     * @param key the setting without that prefix
     */
    public record Named(String setting, String key, String className) {

        @Override
        public String toString() {
            return setting + "=" + className;
        }
    }

    /** A key that names classes, between commas; those that are built in load nothing. */
    private record Kind(String key, Collection<String> builtIn) {

        boolean isSetBy(String setting) {
            return setting.equals(key) || (setting.startsWith("listener.name.") && setting.endsWith("." + key));
        }
    }

    /** Reads a broker's settings, with the dynamic ones that they have. */
    public static PluginConfig of(Settings settings) {
        return new PluginConfig(
                namedIn(settings.written()),
                settings.getInt(TIMEOUT),
                settings.getInt(THREADS),
                settings.getInt("moldau.plugin.decision.ttl.ms"));
    }

    /** The classes of others that a broker's properties name, which need not be valid. */
    public static List<Named> namedIn(Map<String, String> properties) {
        List<Named> named = new ArrayList<>();
        for (Kind kind : KINDS) {
            properties.keySet().stream()
                    .filter(kind::isSetBy)
                    .sorted()
                    .forEach(setting -> Stream.of(
                                    properties.getOrDefault(setting, "").split(","))
                            .map(String::trim)
                            .filter(name -> !name.isEmpty() && !kind.builtIn().contains(name))
                            .forEach(name -> named.add(new Named(setting, kind.key(), name))));
        }
        return List.copyOf(named);
    }

    /** Whether the broker has to load the module of plug-ins. */
    public boolean isNeeded() {
        return !classes.isEmpty();
    }

    /**
     * The class of a key that names one for the whole broker.
     *
     * @throws ConfigException if it names several
     */
    public Optional<Named> single(String key) {
        List<Named> named =
                classes.stream().filter(each -> each.setting().equals(key)).toList();
        if (named.size() > 1) {
            throw new ConfigException(key + " names " + named.size() + " classes, and takes one");
        }
        return named.stream().findFirst();
    }

    /** The classes that a key names, with or without a prefix. */
    public List<Named> of(String key) {
        return classes.stream().filter(named -> named.key().equals(key)).toList();
    }
}
