package io.moldau.cli.preflight;

import io.moldau.broker.network.authentication.ListenerPlugins;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.cli.preflight.BrokerFile.Problem;
import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.ConfigKey;
import io.moldau.config.Endpoint;
import io.moldau.config.KeyEffect;
import io.moldau.config.KeyTable;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.PluginConfig;
import io.moldau.config.PluginConfig.Named;
import io.moldau.config.RemoteConfig;
import io.moldau.config.Settings;
import io.moldau.config.StoreConfig;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.ScramCredential;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.sasl.SaslMechanisms;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Check;
import io.moldau.server.PluginLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Whether Moldau starts with the settings of a broker, and whether they and those of the topics keep their effect. */
record SettingChecks(Subject subject, Map<String, String> environment, Report report) {

    private static final String NO_START = "Moldau does not start";
    private static final String REMOVE = "; remove the key to start without it";
    private static final String SCALA_REPORTERS = "kafka.metrics.reporters";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");
    private static final Pattern PLUG_IN = Pattern.compile("\\.class(\\.name)?=|security\\.providers=|login module");
    private static final Pattern PROVIDER = Pattern.compile("(config\\.providers\\.\\S+\\.class)=([^\\s:]+)");

    /** The listeners are loaded, but admit no client. */
    private static final ScramCredentials NO_USERS = new ScramCredentials() {
        @Override
        public @Nullable ScramCredential ofUser(ScramMechanism mechanism, String user) {
            return null;
        }

        @Override
        public @Nullable Token ofToken(String tokenId) {
            return null;
        }
    };

    void examine() {
        BrokerFile file = subject.file();
        file.problems().forEach(problem -> refused(problem.text(), "in the file"));
        BrokerConfig config = file.config();
        if (config != null && file.isWhole()) {
            warnings(config);
            bucket(config);
            BrokerConfig inForce = withStored(config);
            plugIns(inForce);
            listeners(inForce);
        } else {
            plugIns(null);
            report.gap("the other settings, and the certificates and logins of the listeners: correct the file first");
        }
        topics();
        otherBrokers();
    }

    /** Whether a line of the broker's validation is about the class of a plug-in. */
    static boolean isPlugIn(String problem) {
        return PLUG_IN.matcher(problem).find();
    }

    private void refused(String problem, String where) {
        String text = problem.replace(REMOVE, "");
        if (problem.contains(RemoteConfig.KAFKA_TIERED)) {
            report.obstacle(
                    "tiered_storage",
                    text.replace("; " + RemoteConfig.KAFKA_TIERED_REMEDY, ""),
                    NO_START,
                    RemoteConfig.KAFKA_TIERED_REMEDY);
        } else if (isPlugIn(problem)) {
            if (!isExplainedByItsClasses(problem)) {
                report.obstacle("plug_in", text, NO_START, "correct the plug-in or its settings " + where);
            }
        } else {
            report.obstacle("setting", text, NO_START, "correct or remove the setting " + where);
        }
    }

    private void warnings(BrokerConfig config) {
        List<String> withoutEffect = new ArrayList<>();
        for (String warning : config.warnings()) {
            String name = Problem.of(warning).key();
            ConfigKey key = KeyTable.broker().find(name);
            if (subject.file().problems().stream().anyMatch(problem -> warning.endsWith(problem.key()))) {
                continue; // about the lack of a key that the file has
            }
            if (key == null || key.isEffective()) {
                report.warning(
                        "setting", warning, "Moldau starts, and logs this warning", "correct or remove the setting");
            } else if (!name.equals(SCALA_REPORTERS)) {
                withoutEffect.add(name);
            }
        }
        if (!withoutEffect.isEmpty()) {
            report.warning(
                    "no_effect",
                    "these keys have no effect in Moldau: " + String.join(", ", withoutEffect),
                    "they tune parts of Kafka that Moldau does not have",
                    "keep them, for the way back");
        }
    }

    /** The configuration with those stored settings that are no obstacle. */
    private BrokerConfig withStored(BrokerConfig config) {
        String own = "moldau config set --unset KEY --broker " + subject.broker();
        String shared = "moldau config set --unset KEY --broker-defaults";
        Map<String, String> ofBroker = new TreeMap<>(subject.stored(ConfigEntity.broker(subject.broker())));
        Map<String, String> ofAll = new TreeMap<>(subject.stored(ConfigEntity.defaultBroker()));
        Settings clear = new PasswordEncoder(config.withOverrides(new BrokerOverrides(ofBroker, Map.of()), any -> {})
                        .settings())
                .decrypted(problem -> {
                    ofBroker.remove(Problem.of(problem).key());
                    report.obstacle(
                            "encoded_password",
                            "the stored password " + problem,
                            "Moldau ignores the stored password, and uses that of the file, if any",
                            "put the password.encoder.secret with which it was stored into the file, or set the password again");
                });
        removeObstacles(config, ofBroker, clear.explicit(), own);
        removeObstacles(config, ofAll, Map.copyOf(ofAll), shared);
        return config.withOverrides(
                new BrokerOverrides(ofBroker, ofAll),
                problem -> report.obstacle(
                        "stored_setting",
                        "the stored setting " + problem,
                        "Moldau ignores it, and uses the value of the file or the default",
                        "correct it, or remove it: " + own + ", or " + shared));
    }

    private void removeObstacles(
            BrokerConfig config, Map<String, String> stored, Map<String, String> clear, String command) {
        new TreeMap<>(clear).forEach((key, value) -> {
            String removal = command.replace("KEY", Untrusted.word(key));
            if (VARIABLE.matcher(value).find()) {
                stored.remove(key);
                report.obstacle(
                        "stored_variable",
                        "the stored setting " + key + " has a variable of a config provider",
                        "Moldau resolves variables only in the file, and would take the text as the value",
                        "set the key to its value, or move it to the file and remove it: " + removal);
                return;
            }
            try {
                config.withOverrides(new BrokerOverrides(Map.of(key, value), Map.of()), any -> {})
                        .settings()
                        .requireSupported();
            } catch (ConfigException e) {
                stored.remove(key);
                e.problems().forEach(problem -> refused(problem, "in the stored settings (" + removal + ")"));
            }
        });
    }

    private void listeners(BrokerConfig config) {
        try {
            Listeners loaded = new Listeners(
                    config,
                    config.network().listeners(),
                    NO_USERS,
                    new ListenerPlugins(SystemSecurity.INSTANCE, new UncreatedPlugins(), true),
                    SystemClock.INSTANCE);
            if (!loaded.secured().isEmpty()) {
                report.examined("Listeners: the certificates and logins of "
                        + String.join(", ", new TreeSet<>(loaded.secured().keySet())) + " load"
                        + (PluginConfig.of(config.settings()).isNeeded() ? ", apart from what plug-ins read" : ""));
            }
        } catch (ConfigException e) {
            for (String problem : e.problems()) {
                if (isPlugIn(problem)) {
                    refused(problem, "in the listener's settings");
                } else {
                    report.obstacle(
                            "listener",
                            problem,
                            NO_START,
                            "run preflight as the broker's user and with its KAFKA_OPTS and variables; if you did,"
                                    + " correct the setting or the file that it names");
                }
            }
        }
    }

    /** Those of the file and of the stored settings, also if other settings are wrong. */
    private void plugIns(@Nullable BrokerConfig config) {
        BrokerFile file = subject.file();
        Map<String, String> written = new TreeMap<>(file.written());
        written.putAll(subject.stored(ConfigEntity.defaultBroker()));
        written.putAll(subject.stored(ConfigEntity.broker(subject.broker())));
        Set<Named> named = new LinkedHashSet<>(PluginConfig.namedIn(written));
        if (config != null) {
            named.addAll(loginModules(config));
        }
        classes().examine(List.copyOf(named));
        String ignored = file.value(SCALA_REPORTERS);
        if (!ignored.isEmpty()) {
            report.warning(
                    "reporter",
                    SCALA_REPORTERS + "=" + ignored + ": such reporters need Kafka's core, and Moldau ignores them",
                    "whatever they feed gets no more metrics from this broker",
                    "read Moldau's metrics through JMX, or from /metrics on moldau.http.port");
        }
    }

    private List<Named> loginModules(BrokerConfig config) {
        Settings settings = new PasswordEncoder(config.settings()).decrypted(reported -> {});
        List<Named> modules = new ArrayList<>();
        for (Endpoint endpoint : config.network().listeners()) {
            String listener = endpoint.listener();
            if (endpoint.security().hasSasl() && SaslMechanisms.hasPlugIns(settings, listener)) {
                for (String mechanism : settings.ofListener(listener).getList("sasl.enabled.mechanisms")) {
                    try {
                        SaslMechanisms.foreignModules(settings, listener, mechanism)
                                .forEach(name -> modules.add(new Named("login module", PluginChecks.JAAS, name)));
                    } catch (ConfigException e) {
                        report.obstacle(
                                "listener",
                                "listener " + listener + ": " + e.getMessage(),
                                NO_START,
                                "correct its JAAS entry");
                    }
                }
            }
        }
        return modules;
    }

    /** A config provider has run, since the file cannot be read without; its classes may tell why it has failed. */
    private boolean isExplainedByItsClasses(String problem) {
        Matcher provider = PROVIDER.matcher(problem);
        return provider.find()
                && !classes().examine(List.of(new Named(provider.group(1), PluginChecks.PROVIDERS, provider.group(2))));
    }

    private PluginChecks classes() {
        return new PluginChecks(
                PluginLoader::get,
                () -> KafkaClassPath.of(subject.file().path(), environment, Path.of("/proc")),
                report);
    }

    private void topics() {
        Map<Map.Entry<String, String>, List<String>> bySetting = new LinkedHashMap<>();
        for (String topic : subject.storedTopics()) {
            subject.stored(ConfigEntity.topic(topic))
                    .forEach((key, value) -> bySetting
                            .computeIfAbsent(Map.entry(key, value), any -> new ArrayList<>())
                            .add(topic));
        }
        bySetting.forEach((setting, topics) -> topicSetting(setting.getKey(), setting.getValue(), topics));
    }

    private void topicSetting(String key, String value, List<String> topics) {
        String where = (topics.size() == 1 ? "topic " : "topics ") + Check.some(topics) + ": ";
        String removal =
                "moldau config set --unset " + Untrusted.word(key) + " --topic " + Untrusted.word(topics.get(0));
        Optional<String> problem = TopicConfig.problemOf(key, value);
        if (key.equals(TopicTiering.ENABLE) && Boolean.parseBoolean(value.strip())) {
            tiered(where + key + "=true", removal);
        } else if (problem.isPresent()) {
            report.add(
                    KeyTable.topic().find(key) != null,
                    "topic_setting",
                    where + problem.get(),
                    "Moldau ignores the setting, so the broker's value applies",
                    "correct it, or remove it: " + removal);
        } else {
            TopicConfig.withoutEffect(key, value)
                    .ifPresent(text -> report.warning(
                            "topic_setting",
                            where + text,
                            "Moldau keeps the setting, and ignores it",
                            "keep it, or remove it: " + removal));
        }
    }

    private void tiered(String topics, String removal) {
        if (subject.storedTopics().contains(RemoteConfig.KAFKA_METADATA_TOPIC)) {
            report.obstacle(
                    "tiered_storage",
                    topics + ": " + RemoteConfig.KAFKA_TIERED,
                    NO_START,
                    RemoteConfig.KAFKA_TIERED_REMEDY);
        } else if (!Boolean.parseBoolean(subject.file().value(RemoteConfig.ENABLE))) {
            report.obstacle(
                    "tiered_storage",
                    topics + ", and this broker has no bucket",
                    "it cannot serve records that only a bucket has, and no broker uploads while it runs",
                    "set " + RemoteConfig.ENABLE + " and " + RemoteConfig.URL
                            + " as on the other brokers; or, if the setting has never had an effect, " + removal);
        }
    }

    private void bucket(BrokerConfig config) {
        if (RemoteConfig.of(config.settings()).enabled()
                && subject.file().value(RemoteConfig.KAFKA_PLUGIN).isEmpty()) {
            try {
                report.examined("Tiered storage: "
                        + StoreConfig.of(config.settings()).url() + " is well-formed; preflight sends it no request");
            } catch (ConfigException e) {
                e.problems().forEach(problem -> refused(problem, "in the file"));
            }
        }
    }

    /** A replacement that cannot end is better not begun. */
    private void otherBrokers() {
        LiveCluster cluster = subject.cluster();
        if (cluster == null) {
            return;
        }
        Map<String, List<Integer>> refused = new TreeMap<>();
        for (int id : cluster.kafkaBrokers()) {
            for (ConfigKey key : KeyTable.broker().keys()) {
                String value = cluster.value(id, key.name());
                if (id != subject.broker()
                        && (key.effect() == KeyEffect.REFUSED || isPlugIn(key.name() + "="))
                        && !value.isEmpty()
                        && !value.equals(subject.file().value(key.name()))
                        && needsPreflight(key.name(), value)) {
                    refused.computeIfAbsent(key.name() + "=" + value, any -> new ArrayList<>())
                            .add(id);
                }
            }
        }
        refused.forEach((setting, ids) -> report.warning(
                "other_broker",
                LiveCluster.named(ids) + ": " + setting,
                "Moldau may be unable to replace a broker with this setting, and does not apply it for the others",
                "run preflight on the machine of each broker before you replace the first"));
    }

    private static boolean needsPreflight(String key, String value) {
        try {
            return PluginConfig.of(BrokerConfig.of(Map.of(key, value)).settings())
                    .isNeeded();
        } catch (ConfigException e) {
            return true;
        }
    }
}
