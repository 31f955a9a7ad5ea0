package io.moldau.cli;

import io.moldau.admin.ClusterAdmin;
import io.moldau.cli.acl.AclAdd;
import io.moldau.cli.acl.AclCheck;
import io.moldau.cli.acl.AclList;
import io.moldau.cli.acl.AclRemove;
import io.moldau.cli.cluster.ClusterStatus;
import io.moldau.cli.cluster.Migrate;
import io.moldau.cli.cluster.QuorumAlter;
import io.moldau.cli.cluster.QuorumDescribe;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.config.ConfigExplain;
import io.moldau.cli.config.ConfigGet;
import io.moldau.cli.config.ConfigReference;
import io.moldau.cli.config.ConfigSet;
import io.moldau.cli.coordinator.CoordinatorDescribe;
import io.moldau.cli.coordinator.CoordinatorLog;
import io.moldau.cli.diagnosis.ClusterHealth;
import io.moldau.cli.diagnosis.Doctor;
import io.moldau.cli.feature.FeatureChange;
import io.moldau.cli.feature.FeatureList;
import io.moldau.cli.group.GroupDelete;
import io.moldau.cli.group.GroupDescribe;
import io.moldau.cli.group.GroupList;
import io.moldau.cli.group.GroupReset;
import io.moldau.cli.job.JobCancel;
import io.moldau.cli.job.JobList;
import io.moldau.cli.job.JobShow;
import io.moldau.cli.kafka.KafkaAcls;
import io.moldau.cli.kafka.KafkaBrokerApiVersions;
import io.moldau.cli.kafka.KafkaClientMetrics;
import io.moldau.cli.kafka.KafkaCluster;
import io.moldau.cli.kafka.KafkaConfigs;
import io.moldau.cli.kafka.KafkaConsoleConsumer;
import io.moldau.cli.kafka.KafkaConsoleProducer;
import io.moldau.cli.kafka.KafkaConsoleShareConsumer;
import io.moldau.cli.kafka.KafkaConsumerGroups;
import io.moldau.cli.kafka.KafkaConsumerPerfTest;
import io.moldau.cli.kafka.KafkaDelegationTokens;
import io.moldau.cli.kafka.KafkaDeleteRecords;
import io.moldau.cli.kafka.KafkaDumpLog;
import io.moldau.cli.kafka.KafkaFeatures;
import io.moldau.cli.kafka.KafkaGetOffsets;
import io.moldau.cli.kafka.KafkaGroups;
import io.moldau.cli.kafka.KafkaLeaderElection;
import io.moldau.cli.kafka.KafkaLogDirs;
import io.moldau.cli.kafka.KafkaMetadataQuorum;
import io.moldau.cli.kafka.KafkaProducerPerfTest;
import io.moldau.cli.kafka.KafkaReassignPartitions;
import io.moldau.cli.kafka.KafkaReplicaVerification;
import io.moldau.cli.kafka.KafkaShareGroups;
import io.moldau.cli.kafka.KafkaTopics;
import io.moldau.cli.kafka.KafkaTransactions;
import io.moldau.cli.kafka.KafkaVerifiableConsumer;
import io.moldau.cli.kafka.KafkaVerifiableProducer;
import io.moldau.cli.log.LogAdopt;
import io.moldau.cli.log.LogAudit;
import io.moldau.cli.log.LogDiscard;
import io.moldau.cli.log.LogDump;
import io.moldau.cli.log.LogStrays;
import io.moldau.cli.log.LogVerify;
import io.moldau.cli.perf.PerfConsume;
import io.moldau.cli.perf.PerfLatency;
import io.moldau.cli.perf.PerfProduce;
import io.moldau.cli.placement.BrokerDrain;
import io.moldau.cli.placement.BrokerUndrain;
import io.moldau.cli.placement.PartitionElect;
import io.moldau.cli.placement.PartitionReassign;
import io.moldau.cli.preflight.Preflight;
import io.moldau.cli.process.BrokerStart;
import io.moldau.cli.process.BrokerStop;
import io.moldau.cli.process.Dev;
import io.moldau.cli.process.TrainingRun;
import io.moldau.cli.query.QueryCommand;
import io.moldau.cli.query.SchemaCommand;
import io.moldau.cli.quota.QuotaDelete;
import io.moldau.cli.quota.QuotaList;
import io.moldau.cli.quota.QuotaSet;
import io.moldau.cli.records.Consume;
import io.moldau.cli.records.GroupConsumerReader;
import io.moldau.cli.records.Produce;
import io.moldau.cli.records.TopicCount;
import io.moldau.cli.records.TopicGrep;
import io.moldau.cli.recover.BackUpMetadata;
import io.moldau.cli.recover.LogDowngrade;
import io.moldau.cli.recover.Recover;
import io.moldau.cli.recover.RecoverConfirm;
import io.moldau.cli.recover.RecoverInventory;
import io.moldau.cli.recover.RestoreMetadata;
import io.moldau.cli.remote.RemoteList;
import io.moldau.cli.remote.RemoteOwn;
import io.moldau.cli.remote.RemoteRestore;
import io.moldau.cli.rules.InvariantsCheck;
import io.moldau.cli.rules.RulesList;
import io.moldau.cli.rules.RulesLoad;
import io.moldau.cli.rules.RulesRemove;
import io.moldau.cli.rules.RulesShow;
import io.moldau.cli.top.TerminalScreen;
import io.moldau.cli.top.Top;
import io.moldau.cli.topic.TopicAlter;
import io.moldau.cli.topic.TopicCreate;
import io.moldau.cli.topic.TopicDelete;
import io.moldau.cli.topic.TopicDescribe;
import io.moldau.cli.topic.TopicExplainRetention;
import io.moldau.cli.topic.TopicList;
import io.moldau.cli.txn.TxnAbort;
import io.moldau.cli.txn.TxnDescribe;
import io.moldau.cli.txn.TxnFindHanging;
import io.moldau.cli.txn.TxnList;
import io.moldau.cli.user.UserCreate;
import io.moldau.cli.user.UserDelete;
import io.moldau.cli.user.UserList;
import io.moldau.config.ClientConfig;
import io.moldau.report.Pause;
import io.moldau.report.records.ConsumerReader;
import io.moldau.report.records.ProducerWriter;
import io.moldau.server.BrokerLauncher;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The catalogue of all commands, with their dependencies. */
final class Commands {

    /** Scripts look for this name in the process list: the launcher uses it in place of "broker start". */
    static final String BROKER_PROCESS = "kafka.Kafka";

    /** The commands that start brokers in this process. */
    static final Set<String> RUN_BROKERS = Set.of("dev", BROKER_PROCESS, "rehearse");

    private Commands() {}

    static Catalogue all() {
        AdminFactory admins = settings -> {
            settings.putIfAbsent("client.id", "moldau-cli");
            return ClusterAdmin.of(ClientConfig.of(settings));
        };
        BrokerLauncher brokers = BrokerLauncher.local();
        return new Catalogue()
                .add("dev", "Run a broker with its own ZooKeeper, to try things out", c -> new Dev(c, brokers))
                .add(
                        "produce",
                        "Write lines of standard input to a topic",
                        c -> new Produce(c, admins, ProducerWriter::open))
                .add(
                        "consume",
                        "Print the records of topics",
                        c -> new Consume(c, admins, ConsumerReader::open, GroupConsumerReader::open))
                .add("topic list", "List the topics", c -> new TopicList(c, admins))
                .add("topic create", "Create a topic", c -> new TopicCreate(c, admins))
                .add("topic describe", "Show a topic's partitions and configuration", c -> new TopicDescribe(c, admins))
                .add("topic alter", "Change a topic's configuration, add partitions", c -> new TopicAlter(c, admins))
                .add(
                        "topic explain-retention",
                        "Say why each segment is still on disk, and when it goes",
                        c -> new TopicExplainRetention(c, admins))
                .add("topic delete", "Delete topics with their records", c -> new TopicDelete(c, admins))
                .add("topic grep", "Search a topic's records on the brokers", c -> new TopicGrep(c, admins))
                .add("topic count", "Count a topic's records on the brokers", c -> new TopicCount(c, admins))
                .add("job list", "List the background work of the brokers", c -> new JobList(c, admins))
                .add("job show", "Show a job's tasks and attempts", c -> new JobShow(c, admins))
                .add("job cancel", "Stop a job", c -> new JobCancel(c, admins))
                .add(
                        "config get",
                        "List the settings of a topic or a broker, with their sources",
                        c -> new ConfigGet(c, admins))
                .add("config set", "Change the settings of a topic or a broker", c -> new ConfigSet(c, admins))
                .add(
                        "config explain",
                        "Explain a key, and where its value comes from",
                        c -> new ConfigExplain(c, admins))
                .add("config reference", "Print all keys as a page", ConfigReference::new)
                .add("group list", "List the consumer groups", c -> new GroupList(c, admins))
                .add(
                        "group describe",
                        "Show a group's members and its lag",
                        c -> new GroupDescribe(c, admins, InstantSource.system()))
                .add(
                        "group reset",
                        "Reset a group's committed offsets",
                        c -> new GroupReset(c, admins, InstantSource.system()))
                .add("group delete", "Delete groups and their committed offsets", c -> new GroupDelete(c, admins))
                .add("quota list", "List quotas, or those that apply to one client", c -> new QuotaList(c, admins))
                .add("quota set", "Limit a user, a client id or an IP address", c -> new QuotaSet(c, admins))
                .add("quota delete", "Delete quotas", c -> new QuotaDelete(c, admins))
                .add(
                        "txn list",
                        "List transactional ids and the states of their transactions",
                        c -> new TxnList(c, admins))
                .add(
                        "txn describe",
                        "Show a transaction with its partitions",
                        c -> new TxnDescribe(c, admins, InstantSource.system()))
                .add(
                        "txn find-hanging",
                        "Find transactions that no coordinator will end",
                        c -> new TxnFindHanging(c, admins, InstantSource.system()))
                .add("txn abort", "End a hanging transaction in a partition", c -> new TxnAbort(c, admins))
                .add("acl list", "List the ACLs", c -> new AclList(c, admins))
                .add("acl add", "Allow or deny operations to users", c -> new AclAdd(c, admins))
                .add("acl remove", "Remove ACLs", c -> new AclRemove(c, admins))
                .add("acl test", "Say whether a user may do something, and why", c -> new AclCheck(c, admins))
                .add("user list", "List the SCRAM users", c -> new UserList(c, admins))
                .add("user create", "Create a SCRAM user, or replace its password", c -> new UserCreate(c, admins))
                .add("user delete", "Delete the credentials of a SCRAM user", c -> new UserDelete(c, admins))
                .add(
                        "coordinator describe",
                        "Show the checkpoints and recoveries of coordinators",
                        c -> new CoordinatorDescribe(c, admins))
                .add(
                        "coordinator log",
                        "Print the records in a coordinator's log",
                        c -> new CoordinatorLog(c, admins, ConsumerReader::open))
                .add("log dump", "Print what is in the files of a log, without a broker", LogDump::new)
                .add("log verify", "Find damage in log directories, without a broker", LogVerify::new)
                .add("log downgrade", "Remove what a release of Kafka cannot read, without a broker", LogDowngrade::new)
                .add(
                        "log audit",
                        "Compare the replicas of partitions, and repair damaged segments",
                        c -> new LogAudit(c, admins, Pause::real))
                .add("log strays", "List the logs that brokers have set aside, and why", c -> new LogStrays(c, admins))
                .add(
                        "log adopt",
                        "Make a stray the log of its partition again",
                        c -> new LogAdopt(c, admins, Pause::real))
                .add("log discard", "Delete a stray for good", c -> new LogDiscard(c, admins))
                .add("remote list", "List the topics in the brokers' bucket", c -> new RemoteList(c, admins))
                .add("remote own", "Make this cluster the writer of a contested bucket", c -> new RemoteOwn(c, admins))
                .add(
                        "remote restore",
                        "Restore topics or a whole cluster from the bucket",
                        c -> new RemoteRestore(c, admins))
                .add(
                        "cluster status",
                        "Show the brokers and the health of the partitions",
                        c -> new ClusterStatus(c, admins))
                .add(
                        "cluster health",
                        "Say whether the cluster is healthy, and if not, what to do",
                        c -> new ClusterHealth(c, admins, InstantSource.system(), Pause::real))
                .add(
                        "quorum status",
                        "Show the voters of a cluster without ZooKeeper",
                        c -> new QuorumDescribe(c, admins))
                .add("quorum add", "Make a broker a voter", c -> QuorumAlter.add(c, admins))
                .add("quorum remove", "Make a voter an observer", c -> QuorumAlter.remove(c, admins))
                .add(
                        "feature list",
                        "Show the levels of the features that Kafka 3.9 lacks",
                        c -> new FeatureList(c, admins))
                .add("feature raise", "Turn a feature on, or raise its level", c -> new FeatureChange.Raise(c, admins))
                .add("feature lower", "Turn a feature off, or lower its level", c -> new FeatureChange.Lower(c, admins))
                .add(
                        "migrate",
                        "Move the metadata from ZooKeeper to a quorum, or back",
                        c -> new Migrate(c, admins, Pause::real))
                .add(
                        "metadata backup",
                        "Write the metadata of a cluster to a file",
                        c -> new BackUpMetadata(c, admins, InstantSource.system()))
                .add(
                        "metadata restore",
                        "Give a stopped cluster the metadata of a backup",
                        c -> new RestoreMetadata(c, InstantSource.system()))
                .add(
                        "recover",
                        "Rebuild lost metadata from the disks of the stopped brokers",
                        c -> new Recover(c, InstantSource.system()))
                .add(
                        "recover inventory",
                        "Describe a broker's disks, for a recovery on another machine",
                        c -> new RecoverInventory(c, InstantSource.system()))
                .add(
                        "recover confirm",
                        "Confirm the settings of recovered topics, and let retention run",
                        c -> new RecoverConfirm(c, admins, InstantSource.system()))
                .add(
                        "doctor",
                        "Find what is wrong with a cluster, and what to do about it",
                        c -> new Doctor(c, admins, InstantSource.system(), Pause::real))
                .add(
                        "preflight",
                        "Say whether a Kafka broker can be replaced, or come back",
                        c -> new Preflight(c, admins, InstantSource.system(), Pause::real))
                .add(
                        "invariants",
                        "List what violates the invariants of a cluster",
                        c -> new InvariantsCheck(c, admins, Pause::real))
                .add(
                        "rules list",
                        "List the relations that rules derive, with their status",
                        c -> new RulesList(c, admins))
                .add("rules show", "Print a rule file of the cluster", c -> new RulesShow(c, admins))
                .add("rules check", "Check a rule file without loading it", c -> new RulesLoad(c, admins, true))
                .add("rules load", "Load or replace a rule file", c -> new RulesLoad(c, admins, false))
                .add("rules remove", "Remove a rule file", c -> new RulesRemove(c, admins))
                .add(
                        "top",
                        "Show what brokers, topics and groups do at the moment",
                        c -> new Top(c, admins, InstantSource.system(), Pause::real, TerminalScreen::open))
                .add(
                        "query",
                        "Answer an SQL query about the cluster",
                        c -> new QueryCommand(c, admins, InstantSource.system(), Pause::real))
                .add("schema", "List the relations that queries read", c -> new SchemaCommand(c, admins))
                .add("perf produce", "Measure how fast records are written", c -> new PerfProduce(c, admins))
                .add("perf consume", "Measure how fast records are read", c -> new PerfConsume(c, admins))
                .add("perf latency", "Measure the time from producer to consumer", c -> new PerfLatency(c, admins))
                .add(
                        "partition reassign",
                        "Move partitions to other brokers",
                        c -> new PartitionReassign(c, admins, InstantSource.system(), Pause::real))
                .add(
                        "partition elect",
                        "Let the preferred leaders take over, or elect unclean leaders",
                        c -> new PartitionElect(c, admins))
                .add(
                        "broker drain",
                        "Move all replicas, or the leadership, off a broker",
                        c -> new BrokerDrain(c, admins, InstantSource.system(), Pause::real))
                .add(
                        "broker undrain",
                        "Give a broker its share of replicas and leadership",
                        c -> new BrokerUndrain(c, admins, InstantSource.system(), Pause::real))
                .add("broker start", "Run a broker from a properties file", c -> new BrokerStart(c, brokers))
                .add(BROKER_PROCESS, "", c -> new BrokerStart(c, brokers))
                .add("broker stop", "Stop the brokers started here", BrokerStop::new)
                .add("completion", "Print a script that completes commands and names", c -> new Completion(c, all()))
                .add("names", "", c -> new Names(c, admins))
                .add("kafka-acls", "", c -> new KafkaAcls(c, admins))
                .add("kafka-leader-election", "", c -> new KafkaLeaderElection(c, admins))
                .add("kafka-log-dirs", "", c -> new KafkaLogDirs(c, admins))
                .add("kafka-metadata-quorum", "", c -> new KafkaMetadataQuorum(c, admins, InstantSource.system()))
                .add("kafka-reassign-partitions", "", c -> new KafkaReassignPartitions(c, admins))
                .add("kafka-topics", "", c -> new KafkaTopics(c, admins))
                .add("kafka-client-metrics", "", c -> new KafkaClientMetrics(c, admins))
                .add("kafka-cluster", "", c -> new KafkaCluster(c, admins))
                .add("kafka-configs", "", c -> new KafkaConfigs(c, admins))
                .add("kafka-consumer-groups", "", c -> new KafkaConsumerGroups(c, admins))
                .add("kafka-delegation-tokens", "", c -> new KafkaDelegationTokens(c, admins))
                .add("kafka-delete-records", "", c -> new KafkaDeleteRecords(c, admins))
                .add("kafka-features", "", c -> new KafkaFeatures(c, admins))
                .add("kafka-get-offsets", "", c -> new KafkaGetOffsets(c, admins))
                .add("kafka-groups", "", c -> new KafkaGroups(c, admins))
                .add("kafka-share-groups", "", c -> new KafkaShareGroups(c, admins))
                .add("kafka-console-share-consumer", "", KafkaConsoleShareConsumer::new)
                .add("kafka-broker-api-versions", "", c -> new KafkaBrokerApiVersions(c, admins))
                .add("kafka-dump-log", "", KafkaDumpLog::new)
                .add("kafka-producer-perf-test", "", KafkaProducerPerfTest::new)
                .add("kafka-consumer-perf-test", "", KafkaConsumerPerfTest::new)
                .add("kafka-verifiable-producer", "", KafkaVerifiableProducer::new)
                .add("kafka-verifiable-consumer", "", KafkaVerifiableConsumer::new)
                .add("kafka-replica-verification", "", c -> new KafkaReplicaVerification(c, admins))
                .add("kafka-transactions", "", c -> new KafkaTransactions(c, admins, InstantSource.system()))
                .add("kafka-console-producer", "", c -> new KafkaConsoleProducer(c, moldau(c)))
                .add(
                        "kafka-console-consumer",
                        "",
                        c -> new KafkaConsoleConsumer(c, admins, ConsumerReader::open, GroupConsumerReader::open))
                .add("rehearse", "", c -> new TrainingRun(c, brokers, moldau(silent(c))));
    }

    /** Runs another command on a console. */
    private static ToIntFunction<List<String>> moldau(Console console) {
        return line -> new Moldau(all(), console).run(line);
    }

    /** A console with one line of input, which shows only errors. */
    private static Console silent(Console console) {
        return new Console(
                new ByteArrayInputStream("hello\n".getBytes(StandardCharsets.UTF_8)),
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8),
                console.err(),
                console.environment(),
                false,
                false);
    }
}
