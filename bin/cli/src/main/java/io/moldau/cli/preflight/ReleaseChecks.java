package io.moldau.cli.preflight;

import io.moldau.broker.log.directory.ChunkFiles;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import io.moldau.broker.maintenance.downgrade.LogSurvey;
import io.moldau.broker.maintenance.downgrade.NewerRecord;
import io.moldau.cli.diagnosis.ZooKeeperNodes;
import io.moldau.cli.process.BrokerStart;
import io.moldau.config.BrokerConfig;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TokenNode;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Check;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the records, nodes and settings that one release of Kafka cannot read. */
record ReleaseChecks(Subject subject, KafkaRelease kafka, Report report) {

    private static final String NO_START = "Kafka does not start";
    private static final String FORMAT = "message.format.version";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";
    private static final int READS = 3;

    /** The minor number of the Kafka 3 that has brought each key of a topic. */
    private static final Map<String, Integer> TOPIC_KEYS = Map.of(
            "remote.storage.enable", 0,
            "local.retention.ms", 0,
            "local.retention.bytes", 0,
            "message.timestamp.before.max.ms", 6,
            "message.timestamp.after.max.ms", 6,
            "compression.gzip.level", 8,
            "compression.lz4.level", 8,
            "compression.zstd.level", 8,
            "remote.log.copy.disable", 9,
            "remote.log.delete.on.disable", 9);

    /** The same for Kafka's classes that a setting can name. */
    private static final Map<String, Integer> CLASSES = Map.of(
            OAUTH + "secured.OAuthBearerValidatorCallbackHandler",
            1,
            OAUTH + "secured.OAuthBearerLoginCallbackHandler",
            1,
            OAUTH + "OAuthBearerValidatorCallbackHandler",
            4,
            OAUTH + "OAuthBearerLoginCallbackHandler",
            4,
            "org.apache.kafka.common.config.provider.EnvVarConfigProvider",
            5);

    void examine() {
        // The resolved settings lack the keys of the config providers.
        Map<String, String> written = new TreeMap<>(
                BrokerConfig.merged(BrokerStart.read(subject.file().path(), warning -> {}), List.of()));
        written.putAll(subject.file().written());
        settings(written, "in " + subject.file().path());
        topics();
        ZooKeeperNodes nodes = subject.zooKeeper();
        if (nodes != null) {
            for (String broker : nodes.children(StorePaths.configs(ConfigEntity.Kind.BROKERS))) {
                settings(
                        subject.stored(new ConfigEntity(ConfigEntity.Kind.BROKERS, broker)),
                        "in the stored settings of broker " + broker);
            }
            producerIds(nodes);
            tokens(nodes);
        }
        List<LogSurvey> logs = new ArrayList<>();
        for (Path directory : subject.file().directories()) {
            if (Files.isDirectory(directory)) {
                logs.addAll(survey(directory, READS));
                cache(directory.resolve(ChunkFiles.DIRECTORY));
            }
        }
        for (NewerRecord kind : NewerRecord.values()) {
            records(kind, logs);
        }
    }

    private void settings(Map<String, String> settings, String place) {
        settings.forEach((key, value) -> {
            boolean namesRelease =
                    List.of(InterBrokerProtocol.KEY, FORMAT, "log." + FORMAT).contains(key);
            Integer since = CLASSES.get(value.strip());
            if ((namesRelease && isLater(value)) || (since != null && kafka.isBefore(3, since))) {
                report.obstacle(
                        "setting",
                        key + "=" + value + " is unknown to Kafka " + kafka.first(),
                        NO_START,
                        "remove the key " + place + ", or give it a value of that release");
            }
        });
    }

    private boolean isLater(String release) {
        return VersionChecks.protocol(release)
                .filter(named -> kafka.first().isBefore(named.major(), named.minor()))
                .isPresent();
    }

    private void topics() {
        Map<String, List<String>> unknown = new TreeMap<>();
        for (String topic : subject.storedTopics()) {
            Map<String, String> stored = subject.stored(ConfigEntity.topic(topic));
            settings(stored, "of topic " + topic);
            stored.keySet().stream()
                    .filter(this::isUnknown)
                    .forEach(key -> unknown.computeIfAbsent(key, any -> new ArrayList<>())
                            .add(topic));
        }
        unknown.forEach((key, topics) -> report.warning(
                "topic_setting",
                Check.some(topics) + ": " + key + " is set",
                "Kafka " + kafka.first() + " ignores the key, and refuses to change the settings of such a topic",
                "moldau config set --unset " + key + " --topic " + Untrusted.word(topics.get(0))));
    }

    private boolean isUnknown(String topicKey) {
        Integer since = TOPIC_KEYS.get(topicKey);
        return since != null
                ? kafka.isBefore(3, since)
                : topicKey.startsWith("moldau.remote.") || topicKey.startsWith("errors.deadletterqueue.");
    }

    private void producerIds(ZooKeeperNodes nodes) {
        if (nodes.hasEmptyArray(StorePaths.PRODUCER_ID_BLOCK)) {
            report.obstacle(
                    "zookeeper_node",
                    "an earlier release has left " + StorePaths.PRODUCER_ID_BLOCK + " empty",
                    "Kafka gives out no producer id, or does not start",
                    "restart one broker with this release of Moldau, which mends the node");
        }
    }

    private void tokens(ZooKeeperNodes nodes) {
        List<String> newer = nodes.children(StorePaths.TOKENS).stream()
                .filter(id -> subject.decoded(StorePaths.token(id), TokenNode::version)
                                .orElse(1)
                        > 1)
                .toList();
        if (kafka.isBefore(3, 3) && !newer.isEmpty()) {
            report.obstacle(
                    "delegation_token",
                    "delegation tokens have the format of Kafka 3.3: " + Check.some(newer),
                    "Kafka " + kafka + " cannot read them, so their clients cannot log in",
                    "let each owner create a token for itself, and expire these");
        }
    }

    private List<LogSurvey> survey(Path directory, int reads) {
        try {
            return LogSurvey.take(FileDisk.scratch(directory), kafka);
        } catch (IOException e) {
            if (e instanceof FileNotFoundException && reads > 1) {
                return survey(directory, reads - 1); // the running broker has compacted a log
            }
            report.gap("the logs of the coordinators in " + directory + ": " + e.getMessage());
            return List.of();
        }
    }

    private void cache(Path directory) {
        if (!kafka.knowsChunkDirectory() && Files.isDirectory(directory)) {
            report.obstacle(
                    "foreign_directory",
                    "Kafka " + kafka + " takes " + directory + " for a log",
                    NO_START,
                    downgrade(subject, kafka));
        }
    }

    private void records(NewerRecord kind, List<LogSurvey> all) {
        List<LogSurvey> logs =
                all.stream().filter(log -> log.counts().containsKey(kind)).toList();
        if (logs.isEmpty()) {
            return;
        }
        long count = logs.stream()
                .mapToLong(log -> log.counts().getOrDefault(kind, 0L))
                .sum();
        String problem = Check.some(logs.stream().map(LogSurvey::partition).toList()) + ": " + kind.counted(count);
        String loss = kind == NewerRecord.TRANSACTION_VERSION_2
                ? "forgets the transactions in it"
                : "no group in it finds its committed offsets";
        if (kind.stops(kafka)) {
            report.obstacle(
                    "newer_records",
                    problem,
                    "Kafka " + kafka + (kafka.skipsUnknownRecords() ? " may fail" : " fails")
                            + " to load such a partition, and " + loss,
                    downgrade(subject, kafka));
        } else if (kafka.isBefore(4, 0)) {
            report.warning(
                    "newer_records",
                    problem,
                    "Kafka " + kafka + " loads such a partition. One before 3.4.1 fails"
                            + (kind == NewerRecord.CONSUMER_PROTOCOL ? ", as Kafka 4 may," : ",") + " and " + loss,
                    "if such a release is to get these disks, run preflight with its --kafka-version");
        }
    }

    /** The remedy for what is on the disks. */
    static String downgrade(Subject subject, KafkaRelease kafka) {
        return "once the features are lowered, on one broker after the other: stop it, run moldau log downgrade "
                + Untrusted.word(subject.file().path().toString()) + " --kafka-version " + kafka
                + " --execute, and start it again";
    }
}
