package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.FeatureDescription;
import io.moldau.admin.SimAdmin;
import io.moldau.broker.maintenance.recover.Plan;
import io.moldau.cli.recover.RecoverConfirm;
import io.moldau.cli.remote.RemoteRestore;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.store.MemoryTree.Backup;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.BucketLog;
import io.moldau.sim.client.SimWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator's commands bring back after the loss of the metadata, or of all but the bucket. */
@ExtendWith(QuietLog.class)
class TierRecoveryStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final ConfigResource ORDERS = ConfigResource.topic(TOPIC);
    private static final int LIMIT_MS = 60_000;
    private static final Map<String, String> BROKER = Map.of(
            "default.replication.factor",
            "1",
            "min.insync.replicas",
            "1",
            "auto.create.topics.enable",
            "false",
            "offsets.topic.replication.factor",
            "1",
            "moldau.remote.upload.max.age.ms",
            "1000");

    private World world = new World(1);
    private Backup backup = world.storeMistakes().backUp();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLevelsOfFeaturesComeBackFromTheDisks(boolean isStoreEmpty) throws IOException {
        begin();
        admin().features().raise("transaction.version", 2, false).join();
        if (!isStoreEmpty) {
            backup = world.storeMistakes().backUp();
        }
        admin().features().raise("share.version", 1, false).join();
        admin().features().lower("transaction.version", 0, false).join();

        assertThat(recover().notes()).anyMatch(note -> note.contains("share.version 1"));

        assertThat(admin().features().describe().join())
                .filteredOn(each -> each.inForce() > 0)
                .extracting(FeatureDescription::name)
                .contains("share.version")
                .doesNotContain("transaction.version");
    }

    @Test
    void theBucketKeepsTheSettingsThatARecoveryHasLost() throws IOException {
        begin();
        tier();
        raiseShareVersion();
        admin().configs()
                .alter(ConfigResource.group("queue"), Map.of("share.isolation.level", "read_committed"), Set.of())
                .join();
        recover();
        confirm("--all", "--execute");
        world.runFor(30_000);
        world.broker(1).restart();
        world.runFor(30_000);

        List<String> kept = admin().remote().clusters().join().stream()
                .filter(id -> id.contains(".replaced-"))
                .toList();
        assertThat(kept).hasSize(1);
        assertThat(restore("--all")).contains("--cluster " + kept.get(0));
        assertThat(admin().configs().describe(ConfigResource.group("queue")).join())
                .extracting(ConfigValue::value)
                .doesNotContain("read_committed");

        restore("--all", "--cluster", kept.get(0));

        assertThat(admin().configs().describe(ConfigResource.group("queue")).join())
                .extracting(ConfigValue::value)
                .contains("read_committed");
    }

    @Test
    void theAdviceOfHealthGivesALeaderToReplicasWithEmptyDisks() {
        world.addTieredBrokers(3, Map.of("moldau.remote.upload.max.age.ms", "1000"));
        tier();
        long end = world.endOffset(TOPIC, 0);
        world.invariants().suspend();
        world.brokers().forEach(SimNode::kill);
        world.brokers().forEach(node -> node.loseDisk(0));
        world.brokers().forEach(SimNode::start);
        world.runFor(20_000);

        assertThat(new SimCommands(world).health().findings())
                .anyMatch(finding -> finding.remedy().contains("moldau remote restore --all"));
        restore("--all");

        world.runUntil(() -> world.endOffset(TOPIC, 0) == end, LIMIT_MS, "a leader at the bucket's end");
    }

    @Test
    void aConfirmedTopicStaysTieredAndGetsItsSettingsFromTheBucket() throws IOException {
        begin();
        tier();
        world.operator().createTopic("plain", 1, Map.of("retention.ms", "-1", "max.message.bytes", "5000"));
        world.operator().createTopic("brief", 1, Map.of("retention.ms", "1000"));
        Map<String, String> before = settings(ORDERS);
        recover();
        assertThat(settings(ORDERS)).containsEntry(TopicTiering.ENABLE, "true");
        admin().configs()
                .alter(ConfigResource.topic("plain"), Map.of("max.message.bytes", "7000"), Set.of())
                .join();

        assertThat(confirm())
                .contains(
                        "orders gets from the bucket",
                        "local.retention.bytes=1",
                        "retention.ms=1000",
                        "max.message.bytes=5000");
        assertThat(settings(ORDERS)).doesNotContainKey("retention.ms");
        confirm("--all", "--execute");

        assertThat(settings(ORDERS)).isEqualTo(before);
        assertThat(settings(ConfigResource.topic("plain")))
                .isEqualTo(Map.of("retention.ms", "-1", "max.message.bytes", "7000"));
        assertThat(settings(ConfigResource.topic("brief"))).isEmpty();
        upload();
        assertThat(BucketLog.all(world.bucket()).get(0).manifest().startOffset())
                .isZero();
    }

    @Test
    void nothingIsConfirmedWhileTheBucketCannotBeRead() throws IOException {
        begin();
        tier();
        recover();
        world.bucket().inject(BucketFault.FAILING);

        assertThat(confirm("--all", "--execute")).contains("nothing is confirmed");
        assertThat(confirm("--all", "--execute", "--ignore-bucket")).contains("UNKNOWN", "nothing is confirmed");
        admin().configs().alter(ORDERS, Map.of("retention.ms", "-1"), Set.of()).join();
        assertThat(confirm("--all", "--execute")).contains("nothing is confirmed", "--ignore-bucket");
        assertThat(settings(ORDERS)).containsKey(TopicConfig.UNCONFIRMED);
        assertThat(confirm("--all", "--execute", "--ignore-bucket")).contains("Confirmed topic orders");
    }

    @Test
    void tieringEndsOnlyOnAnOrderAndThePreviewSaysSo() throws IOException {
        begin();
        tier();
        recover();

        admin().configs().alter(ORDERS, Map.of(), Set.of(TopicTiering.ENABLE)).join();
        assertThat(confirm("--all", "--execute", "--ignore-bucket"))
                .contains("nothing is confirmed", TopicTiering.ENABLE);
        admin().configs()
                .alter(ORDERS, Map.of(TopicTiering.ENABLE, "false"), Set.of())
                .join();
        assertThat(confirm()).contains("return to the disks");
        admin().configs()
                .alter(ORDERS, Map.of(TopicTiering.DELETE_ON_DISABLE, "true"), Set.of())
                .join();
        assertThat(confirm()).contains("the end of tiering DELETES");
    }

    @Test
    void aRestoreIsRefusedWhileANewTopicHasTheName() {
        begin();
        tier();
        String old = String.valueOf(world.store().topicId(TOPIC));
        long end = world.endOffset(TOPIC, 0);
        succeed();
        tier();

        for (String what : List.of("--all", TOPIC)) {
            assertThat(restore(what))
                    .contains("refused", "--topic-id " + old, "not everything is restored")
                    .doesNotContain("present");
        }
        assertThat(restore(TOPIC, "--topic-id=mistyped")).contains("mistyped");
        assertThat(restore(TOPIC, "--topic-id=" + world.store().topicId(TOPIC)))
                .contains("present")
                .doesNotContain("refused");

        admin().deleteTopic(TOPIC).join();
        world.runFor(2_000);
        assertThat(restore(TOPIC, "--topic-id=" + old)).doesNotContain("refused");
        world.runUntil(() -> world.endOffset(TOPIC, 0) == end, LIMIT_MS, "the old records");
    }

    @Test
    void aTopicWhoseRecallHasNotEndedIsNotRestoredAsAnEmptyOne() {
        begin();
        tier();
        world.bucket().inject(BucketFault.FAILING, request -> request.key().endsWith(".log"));
        world.operator().configure(TOPIC, TopicTiering.ENABLE, "false");
        succeed();

        assertThat(restore("--all"))
                .contains("refused", "tiering is turned off")
                .doesNotContain("empty topic");
    }

    @Test
    void aShareGroupReturnsWithItsStartOffsetsAndSettings() {
        begin();
        tier();
        long end = world.endOffset(TOPIC, 0);
        String cluster = "--cluster=" + admin().cluster().join().id();
        Map<String, String> committed = Map.of("share.isolation.level", "read_committed");
        raiseShareVersion();
        admin().groups().shares().alterOffsets("queue", Map.of(FIRST, 7L)).join();
        admin().groups().shares().alterOffsets("ahead", Map.of(FIRST, end + 5)).join();
        admin().configs()
                .alter(ConfigResource.group("queue"), committed, Set.of())
                .join();
        succeed();

        assertThat(restore("--all")).contains("moldau feature raise share.version", "not everything is restored");
        raiseShareVersion();
        assertThat(restore("--all", cluster)).doesNotContain("refused");

        assertThat(startOffsets("queue")).containsExactly(7L);
        assertThat(startOffsets("ahead")).containsExactly(end);
        assertThat(admin().configs().describe(ConfigResource.group("queue")).join())
                .extracting(ConfigValue::value)
                .contains("read_committed");
        admin().groups().shares().alterOffsets("queue", Map.of(FIRST, 9L)).join();
        restore("--all", cluster);
        assertThat(startOffsets("queue")).containsExactly(9L);
    }

    private List<Long> startOffsets(String group) {
        return admin().groups().shares().offsets(group).join().values().stream()
                .map(each -> each.startOffset())
                .toList();
    }

    private void raiseShareVersion() {
        admin().features().raise("share.version", 1, false).join();
        world.runFor(1_000);
    }

    private void begin() {
        world.invariants().suspend();
        world.addTieredBrokers(1, BROKER);
        world.runFor(2_000);
    }

    private void tier() {
        world.createTieredTopic(TOPIC, 1, Map.of());
        // The disk keeps the last segment, and one round may fill no more than that.
        upload();
        upload();
    }

    private void upload() {
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() >= 20, LIMIT_MS, "records");
        writer.finish();
        world.runFor(3_000);
        assertThat(BucketLog.all(world.bucket()))
                .anyMatch(log -> log.manifest().endOffset() == world.endOffset(TOPIC, 0));
    }

    private Plan recover() throws IOException {
        world.runFor(2_000);
        world.broker(1).hold();
        world.storeMistakes().restore(backup);
        world.runFor(60_000); // the restored sessions end
        Plan plan = SimRecovery.run(world);
        world.broker(1).start();
        world.runFor(5_000);
        return plan;
    }

    /** Goes on in a new cluster, with a copy of the bucket. */
    private void succeed() {
        world.runFor(2_000);
        World former = world;
        world = new World(2);
        world.runFor(3_600_000);
        former.bucket()
                .keys()
                .forEach(key -> world.bucket().put(key, former.bucket().bytes(key)));
        begin();
    }

    private Admin admin() {
        return SimAdmin.of(world, method -> {});
    }

    private Map<String, String> settings(ConfigResource topic) {
        Map<String, String> own = new TreeMap<>();
        admin().configs().describe(topic).join().stream()
                .filter(ConfigValue::isSetByTopic)
                .forEach(value -> own.put(value.name(), String.valueOf(value.value())));
        return own;
    }

    private String confirm(String... arguments) {
        return new SimCommands(world)
                .run(
                        console -> new RecoverConfirm(
                                console,
                                given -> admin(),
                                () -> Instant.ofEpochMilli(
                                        world.broker(1).clock().wallMs())),
                        arguments);
    }

    private String restore(String... arguments) {
        return new SimCommands(world)
                .run(
                        console -> new RemoteRestore(console, given -> admin()),
                        Stream.concat(Stream.of("--take-over"), Stream.of(arguments))
                                .toArray(String[]::new));
    }
}
