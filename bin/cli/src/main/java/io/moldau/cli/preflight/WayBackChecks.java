package io.moldau.cli.preflight;

import io.moldau.admin.Admin;
import io.moldau.admin.FeatureDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin.Answer;
import io.moldau.admin.UnreachableException;
import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import io.moldau.cli.preflight.BrokerFile.Problem;
import io.moldau.cli.process.BrokerStart;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyEffect;
import io.moldau.config.KeyTable;
import io.moldau.config.PluginConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.ReporterConfig;
import io.moldau.config.Settings;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Check;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/** Finds what a Moldau broker and its cluster have, and Kafka in ZooKeeper mode lacks or reads otherwise. */
record WayBackChecks(Subject subject, KafkaRelease kafka, Report report) {

    private static final String NO_START = "Kafka does not start";
    private static final String OWN_PREFIX = "moldau.";
    private static final String AUTHORIZER = "kafka.security.authorizer.AclAuthorizer";
    private static final String KAFKAS_DIRECTORY = "/tmp/kafka-logs";

    private static final int MAX_ANSWER_BYTES = 16 << 20;
    private static final long MIN_DEDUPE_BYTES = 1 << 20;
    private static final int MIN_SHARE_GROUP_SIZE = 10;
    private static final int MAX_LOCK_MS = 60_000;

    void examine(Admin admin) {
        encoding();
        written();
        VersionChecks.protocols(subject, report);
        BrokerConfig config = subject.file().config();
        if (config != null) {
            store(config);
        }
        if (config != null && subject.file().isWhole()) {
            stricterRules(config.settings());
            if (!kafka.isBefore(3, 9)) {
                shareKeys(config.settings());
            }
            config.network().listeners().stream()
                    .filter(listener -> listener.security().hasSasl())
                    .forEach(listener -> accessTokens(config, listener.listener()));
        } else {
            report.gap("the settings that Kafka reads otherwise: correct the file first");
        }
        LiveCluster cluster = subject.cluster();
        if (cluster != null && cluster.brokers().stream().anyMatch(cluster::isMoldau)) {
            features(admin, cluster);
            shareGroups(admin);
        }
        tiering();
        topics();
    }

    private void encoding() {
        Path path = subject.file().path();
        try (InputStream in = Files.newInputStream(path)) {
            Properties asKafkaReads = new Properties();
            asKafkaReads.load(in);
            if (!asKafkaReads
                    .keySet()
                    .containsAll(BrokerStart.read(path, warning -> {}).keySet())) {
                report.obstacle(
                        "encoding",
                        path + " has a byte order mark, or is in UTF-16",
                        "Kafka takes the mark for a part of a key, and misses that setting",
                        "save the file as UTF-8 without a byte order mark");
            }
        } catch (IOException e) {
            report.gap("the encoding of " + path + ": " + e.getMessage());
        }
    }

    private void needsPlugIn(String key) {
        report.warning(
                "plug_in",
                key + " needs a plug-in",
                "Kafka does not start unless it finds the class, which preflight cannot see",
                "put its jar into Kafka's libs");
    }

    private void written() {
        BrokerFile file = subject.file();
        PluginConfig.namedIn(file.written()).forEach(plugin -> needsPlugIn(plugin.setting()));
        if (file.value(ReporterConfig.KEY).contains(ReporterConfig.CRUISE_CONTROL)) {
            needsPlugIn(ReporterConfig.KEY);
        }
        for (Problem problem : file.problems()) {
            if (SettingChecks.isPlugIn(problem.text())) {
                needsPlugIn(problem.key());
            } else {
                ConfigKey key = KeyTable.broker().find(problem.key());
                report.add(
                        key != null && key.effect() != KeyEffect.REFUSED,
                        "setting",
                        problem.text(),
                        "Kafka refuses an invalid value, and ignores a key that it does not know",
                        "correct the setting in " + file.path());
            }
        }
        List<String> own = file.written().keySet().stream()
                .filter(key -> key.startsWith(OWN_PREFIX) || key.equals("quorum.voters"))
                .toList();
        if (!own.isEmpty()) {
            report.warning(
                    "own_keys",
                    "Kafka ignores " + String.join(", ", own),
                    own.contains("moldau.http.port")
                            ? "the health checks, /metrics and the console on the HTTP port end"
                            : "what these keys configure ends",
                    "move what depends on them elsewhere, and remove them when Kafka runs");
        }
        if (file.value("log.dirs").isEmpty()
                && file.value("log.dir").isEmpty()
                && !file.directories().equals(List.of(Path.of(KAFKAS_DIRECTORY)))) {
            report.obstacle(
                    "log_dirs",
                    "log.dirs is not set",
                    "Kafka would begin with empty logs in " + KAFKAS_DIRECTORY,
                    "set log.dirs to the absolute path of the broker's data");
        }
    }

    private void store(BrokerConfig config) {
        LiveCluster cluster = subject.cluster();
        boolean usesQuorum = cluster != null
                && (cluster.facts().quorum().description().isPresent()
                        || cluster.facts().quorum().lacksLeader());
        if (usesQuorum || !config.usesZooKeeper()) {
            report.obstacle(
                    "quorum",
                    "the metadata is in a quorum of the brokers",
                    "Kafka cannot join that quorum",
                    "add zookeeper.connect beside quorum.voters, restart the brokers one by one, and run moldau migrate"
                            + " --to zookeeper");
        } else if (config.zooKeeper().embedded()) {
            report.obstacle(
                    "embedded_zookeeper",
                    "the metadata is in an embedded ZooKeeper",
                    "it ends with the Moldau broker, and Kafka does not start without zookeeper.connect",
                    "start a ZooKeeper; run moldau metadata backup, stop the broker, set zookeeper.connect, and run"
                            + " moldau metadata restore; then start Moldau again, and run moldau recover confirm");
        }
    }

    private void stricterRules(Settings settings) {
        BrokerFile file = subject.file();
        String authorizer = settings.getString("authorizer.class.name");
        boolean works = authorizer.equals(AUTHORIZER)
                || (kafka.isBefore(3, 0) && authorizer.equals("kafka.security.auth.SimpleAclAuthorizer"));
        // Any other class is a plug-in, which has its warning.
        if (!works && (authorizer.startsWith("kafka.") || authorizer.startsWith("org.apache.kafka."))) {
            refused(
                    "authorizer.class.name=" + authorizer + " does not work in Kafka " + kafka.first()
                            + " with ZooKeeper",
                    "name " + AUTHORIZER);
        }
        if (!file.value("controller.listener.names").isEmpty()) {
            refused("controller.listener.names is for KRaft", "remove the key");
        }
        if (!file.value("node.id").isEmpty()
                && !file.value("broker.id").isEmpty()
                && !file.value("node.id").equals(file.value("broker.id"))) {
            refused("node.id differs from broker.id", "remove node.id");
        }
        if (settings.getLong("log.cleaner.dedupe.buffer.size") / Math.max(1, settings.getInt("log.cleaner.threads"))
                <= MIN_DEDUPE_BYTES) {
            refused("log.cleaner.dedupe.buffer.size is not above 1 MiB for each of log.cleaner.threads", "raise it");
        }
        if (settings.getInt("replica.fetch.wait.max.ms") > settings.getInt("replica.socket.timeout.ms")) {
            refused("replica.fetch.wait.max.ms is above replica.socket.timeout.ms", "lower it");
        }
    }

    /** Kafka 3.9 checks these keys although it has no share groups, with narrower bounds than Kafka 4. */
    private void shareKeys(Settings settings) {
        if (settings.getInt("group.share.max.size") < MIN_SHARE_GROUP_SIZE) {
            refused("group.share.max.size is below " + MIN_SHARE_GROUP_SIZE, "remove the key");
        }
        int lowestMs = settings.getInt("group.share.min.record.lock.duration.ms");
        int highestMs = Math.min(MAX_LOCK_MS, settings.getInt("group.share.max.record.lock.duration.ms"));
        int lockMs = settings.getInt("group.share.record.lock.duration.ms");
        if (lockMs < lowestMs || lockMs > highestMs) {
            refused(
                    "group.share.record.lock.duration.ms is not between " + lowestMs + " and " + highestMs,
                    "remove the keys group.share.*");
        }
    }

    private void refused(String problem, String remedy) {
        report.obstacle(
                "setting", problem, NO_START, remedy + " in " + subject.file().path());
    }

    private void accessTokens(BrokerConfig config, String listener) {
        String key = "listener.name." + listener.toLowerCase(Locale.ROOT)
                + ".oauthbearer.sasl.server.callback.handler.class";
        if (config.settings()
                        .ofListener(listener)
                        .getList("sasl.enabled.mechanisms")
                        .contains("OAUTHBEARER")
                && subject.file().value(key).isEmpty()) {
            report.obstacle(
                    "oauth",
                    "listener " + listener + " has OAUTHBEARER without " + key,
                    "Kafka would accept unsigned access tokens from anyone, and refuse signed ones",
                    "set that key to " + validator());
        }
    }

    private String validator() {
        if (kafka.isBefore(3, 1)) {
            return "a plug-in that checks signatures";
        }
        return "org.apache.kafka.common.security.oauthbearer." + (kafka.isBefore(3, 4) ? "secured." : "")
                + "OAuthBearerValidatorCallbackHandler";
    }

    private void features(Admin admin, LiveCluster cluster) {
        for (FeatureDescription feature :
                report.await("the feature levels", admin.features().describe()).orElse(List.of())) {
            if (feature.stored() > 0 || feature.inForce() > 0) {
                report.obstacle(
                        "feature_level",
                        feature.name() + " is at level " + Math.max(feature.stored(), feature.inForce()),
                        "Kafka with ZooKeeper does not know it, and clients that use it fail there",
                        "moldau feature lower " + Untrusted.word(feature.name()) + "; then run preflight again");
            }
        }
        if (cluster.facts().cluster().topics().stream()
                .anyMatch(topic -> topic.name().equals("__transaction_state"))) {
            producers(admin);
        }
    }

    /** A group without members loses nothing, but its coordinator may still write records for it. */
    private void shareGroups(Admin admin) {
        List<String> names = report
                .await("the share groups", admin.groups().list().thenApply(PartialResult::all))
                .orElse(List.of())
                .stream()
                .filter(GroupListing::isShare)
                .map(GroupListing::group)
                .toList();
        if (!names.isEmpty()) {
            report.add(
                    !kafka.skipsUnknownRecords(),
                    "share_groups",
                    "there are share groups: " + Check.some(names),
                    kafka.skipsUnknownRecords()
                            ? "nothing consumes their queues on Kafka, and their state waits unused for Moldau"
                            : "Kafka " + kafka
                                    + " cannot load a partition of __consumer_offsets that has their records",
                    "drain the queues and move their consumers to other groups; then moldau group delete "
                            + Untrusted.word(names.get(0)));
        }
    }

    /** The id of a producer that has ended stays in the list for days, and harms only a Kafka that cannot read it. */
    private void producers(Admin admin) {
        String problem;
        try {
            Answer answer = Futures.await(admin.queries()
                            .query(
                                    "select transactional_id from transactions where transaction_version = 2",
                                    MAX_ANSWER_BYTES))
                    .all();
            if (answer.rows().isEmpty() && answer.filteredRelations().isEmpty()) {
                return;
            }
            problem = answer.rows().isEmpty()
                    ? "this user may not see all producers that use transaction version 2"
                    : "producers may still use transaction version 2: "
                            + Check.some(answer.rows().stream()
                                    .map(row -> String.valueOf(row.get(0)))
                                    .toList());
        } catch (ApiException | UnreachableException e) {
            problem = "cannot list the producers that use transaction version 2: " + e.getMessage();
        }
        if (!kafka.skipsUnknownRecords()) {
            report.obstacle(
                    "transaction_version",
                    problem,
                    "Kafka " + kafka + " cannot load what their coordinators write for them",
                    "lower transaction.version, and restart these producers; "
                            + ReleaseChecks.downgrade(subject, kafka));
            return;
        }
        report.warning(
                "transaction_version",
                problem,
                "on Kafka such a producer fails its next transaction",
                "if transaction.version has been 2: once it is lowered, let each end three more transactions, or restart it");
    }

    private void tiering() {
        BrokerFile file = subject.file();
        List<String> tiered = topicsWith(TopicTiering.ENABLE);
        if (!tiered.isEmpty()) {
            report.obstacle(
                    "tiered_storage",
                    Check.some(tiered) + ": " + TopicTiering.ENABLE + "=true",
                    "Kafka cannot read Moldau's bucket, and does not start with the setting while its own tiered storage is off",
                    "moldau config set " + TopicTiering.ENABLE + "=false --topic " + Untrusted.word(tiered.get(0))
                            + "; then wait until the records have returned: moldau job list");
        }
        if (Boolean.parseBoolean(file.value(RemoteConfig.ENABLE))
                && file.value(RemoteConfig.KAFKA_PLUGIN).isEmpty()) {
            report.obstacle(
                    "tiered_storage",
                    RemoteConfig.ENABLE + "=true",
                    NO_START + " without a plug-in for it",
                    "when no topic is tiered and all records have returned, remove the key in " + file.path());
        }
        for (String key : List.of(TopicTiering.COPY_DISABLE, TopicTiering.DELETE_ON_DISABLE)) {
            List<String> topics = topicsWith(key);
            if (!topics.isEmpty()) {
                report.warning(
                        "topic_setting",
                        Check.some(topics) + ": " + key + "=true",
                        "Kafka with ZooKeeper refuses to change the settings of such a topic",
                        "moldau config set --unset " + key + " --topic " + Untrusted.word(topics.get(0)));
            }
        }
    }

    private List<String> topicsWith(String key) {
        return subject.storedTopics().stream()
                .filter(topic -> TopicTiering.isOn(key, subject.stored(ConfigEntity.topic(topic))))
                .toList();
    }

    /** The health of the cluster names unconfirmed topics. */
    private void topics() {
        String key = TopicConfig.UNCONFIRMED;
        List<String> marked = subject.storedTopics().stream()
                .filter(topic -> "false"
                        .equalsIgnoreCase(
                                subject.stored(ConfigEntity.topic(topic)).get(key)))
                .toList();
        if (!marked.isEmpty()) {
            report.warning(
                    "topic_setting",
                    Check.some(marked) + ": " + key + "=false",
                    "Kafka refuses to change the settings of a topic that has a key unknown to it",
                    "moldau config set --unset " + key + " --topic " + Untrusted.word(marked.get(0)));
        }
    }
}
