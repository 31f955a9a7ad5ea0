package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.NewTopic;
import io.moldau.admin.SimAdmin;
import io.moldau.admin.StoredLog;
import io.moldau.admin.StrayAdmin.Suspended;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.maintenance.stray.StrayAlarm;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.log.LogAdopt;
import io.moldau.cli.log.LogDiscard;
import io.moldau.cli.log.LogStrays;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.TopicFinder;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** An operator lists, adopts and discards strays, with the commands of production on a simulated cluster. */
@ExtendWith(QuietLog.class)
class StrayStoriesTest {

    private static final int LIMIT_MS = 60_000;
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String KAFKAS_SUFFIX = "." + "0123456789abcdef".repeat(2) + "-stray";

    private final World world = new World(1);
    private final Admin admin;
    private Consumer<String> beforeCall = method -> {};

    StrayStoriesTest() {
        // An adoption replaces committed records, which the rules of replication forbid.
        world.invariants().suspend();
        world.addBrokers(3, Map.of("log.retention.check.interval.ms", "1000", "auto.create.topics.enable", "false"));
        startAll();
        admin = SimAdmin.of(world, method -> {});
    }

    @Test
    void aLogFromBeforeTheLossOfTheMetadataReplacesThatOfTheNewTopic() {
        create("orders", 1, 3);
        write("orders", 1, 60);
        byte[] old = records(2, "orders-0");
        loseMetadata();
        create("orders", 1, 3);
        write("orders", 1, 10);
        byte[] recent = records(2, "orders-0");
        admin.groups().commit("billing", Map.of(ORDERS, 5L)).join();
        admin.groups().commit("audit", Map.of(ORDERS, 5_000L)).join();
        String stray = strayOn(2, ORDERS).directory();

        assertThat(run("strays"))
                .contains(stray, "broker 1", "broker 3", "(not the current one)", "offsets 0 to ", "set aside at");
        assertThat(run("adopt", stray))
                .contains("Adopt " + stray + " on broker 2", "Broker 3 sets its log aside", "not merged", "dry run")
                .contains("group billing at offset 5 does not read", "group audit at offset 5000 is out of its range");
        assertThat(records(2, "orders-0")).isEqualTo(recent);
        assertThat(admin.configs()
                        .describe(ConfigResource.topic("orders"))
                        .join()
                        .toString())
                .doesNotContain(TopicConfig.UNCONFIRMED);

        assertThat(run("adopt", stray, "--execute")).contains("Broker 2 leads orders-0");

        assertReplicated(ORDERS, old);
        for (int broker = 1; broker <= 3; broker++) {
            assertThat(records(broker, strayOn(broker, ORDERS).directory())).isEqualTo(recent);
        }
        write("orders", 1, 10);
        assertThat(run("adopt", stray, "--execute")).contains("already");
        assertThat(records(1, "orders-0")).startsWith(old).hasSizeGreaterThan(old.length);
    }

    @Test
    void logsInPlaceAreAdoptedIntoATopicThatIsCreatedAndRetentionSparesThem() {
        create("orders", 2, 3);
        write("orders", 2, 60);
        byte[] first = records(1, "orders-0");
        byte[] second = records(1, "orders-1");
        loseMetadata();
        world.runUntil(() -> hasAlarm(1), LIMIT_MS, "the alarm");
        admin.configs()
                .alter(ConfigResource.BROKER_DEFAULTS, Map.of("log.retention.ms", "1"), Set.of())
                .join();

        assertThat(run("strays", "--format", "json")).contains("the cluster has no such topic", "\"in_place\"");
        assertThatThrownBy(() -> run("adopt", "orders-0"))
                .hasMessageContaining("choose one")
                .hasMessageContaining("--broker 3");
        assertThat(run("adopt", "orders-0", "orders-1", "--broker", "1", "--execute"))
                .contains("Partitions: 2, replicas of each: 3");

        world.runFor(40_000);
        assertReplicated(ORDERS, first);
        assertReplicated(new TopicPartition("orders", 1), second);
    }

    @Test
    void theOnlyCopyOfAMovedPartitionReturnsAfterAnOldBackup() {
        admin.createTopic(new NewTopic(
                        "orders", -1, (short) -1, List.of(List.of(1)), Map.of("min.insync.replicas", "1"), false))
                .join();
        write("orders", 1, 20);
        var backup = world.storeMistakes().backUp();
        admin.partitions().reassign(Map.of(ORDERS, List.of(2))).join();
        world.runUntil(() -> !world.broker(1).disk().exists("orders-0"), LIMIT_MS, "the move");
        write("orders", 1, 20);
        byte[] all = records(2, "orders-0");
        restartAll(() -> world.storeMistakes().restore(backup));
        world.runUntil(() -> hasAlarm(2), LIMIT_MS, "the alarm");

        assertThat(run("adopt", strayOn(2, ORDERS).directory(), "--execute")).contains("as an additional replica");

        assertThat(partition(ORDERS).replicas()).containsExactly(1, 2);
        assertReplicated(ORDERS, all);
        assertThat(hasAlarm(2)).isFalse();
    }

    @Test
    void logsThatNoReplicaServesForTheirTopicIdAreAdoptedOrDiscarded() {
        create("orders", 2, 3);
        write("orders", 2, 40);
        byte[] records = records(1, "orders-0");
        restartAll(() -> world.brokers().forEach(node -> {
            try {
                PartitionMetadataFile.write(node.disk(), "orders-0", new Uuid(7, 7));
                PartitionMetadataFile.write(node.disk(), "orders-1", new Uuid(7, 7));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
        StoredLog first = inPlace(ORDERS);
        StoredLog second = inPlace(new TopicPartition("orders", 1));

        run("adopt", "orders-0", "--broker", "" + first.broker(), "--execute");
        assertReplicated(ORDERS, records);

        assertThat(run("discard", "orders-1", "--broker", "" + second.broker(), "--execute"))
                .contains("Restart broker");
        restartAll(() -> {});
        assertThat(world.broker(second.broker()).disk().exists("orders-1")).isTrue();
        assertThat(records(second.broker(), "orders-1")).isEmpty();
    }

    /** The command ends before a step, and all machines crash before it runs again. */
    @ParameterizedTest
    @CsvSource({"alter,1", "suspend,1", "setAside,2", "adopt,1", "appoint,1"})
    void theSameCommandFinishesAnInterruptedAdoption(String step, int occurrence) {
        byte[] old = recreateWithStrays();
        byte[] recent = records(2, "orders-0");
        String stray = strayOn(2, ORDERS).directory();
        List<String> calls = new ArrayList<>();
        beforeCall = method -> {
            calls.add(method);
            if (Collections.frequency(calls, step) == occurrence) {
                throw new ApiException(ErrorCode.NETWORK_EXCEPTION, "interrupted");
            }
        };
        assertThatThrownBy(() -> run("adopt", stray, "--execute"))
                .hasMessageContaining("until the same command has run again");
        beforeCall = method -> {};
        world.brokers().forEach(SimNode::crash);
        startAll();

        assertThat(run("adopt", stray, "--execute")).contains("Broker 2 leads orders-0");

        assertReplicated(ORDERS, old);
        assertThat(records(2, strayOn(2, ORDERS).directory())).isEqualTo(recent);
    }

    @Test
    void theRecordsThatAUserHadDeletedStayDeleted() {
        create("orders", 1, 3);
        write("orders", 1, 60);
        admin.logs().deleteRecords(ORDERS, 7).join();
        long end = world.endOffset("orders", 0);
        loseMetadata();
        create("orders", 1, 3);

        run("adopt", strayOn(3, ORDERS).directory(), "--execute");

        assertThat(admin.logs().starts(List.of(ORDERS)).join().all()).containsEntry(ORDERS, 7L);
        assertThat(admin.logs().ends(List.of(ORDERS)).join().all()).containsEntry(ORDERS, end);
    }

    @Test
    void aCoordinatorLoadsAnAdoptedLogAndNotTheCheckpointsOfTheReplacedOne() {
        TopicPartition log = ReplicaView.logOf("billing");
        create("orders", 1, 3);
        LongStream.rangeClosed(1, 25).forEach(this::commit);
        loseMetadata();
        assertThatThrownBy(() -> run("adopt", log.toString(), "--broker", "1"))
                .hasMessageContaining("start a consumer with a group");
        create("orders", 1, 3);
        LongStream.rangeClosed(101, 122).forEach(this::commit);

        assertThat(run("adopt", strayOn(1, log).directory(), "--execute")).contains("groups and committed offsets");

        assertThat(admin.groups().committed("billing").join()).containsEntry(ORDERS, 25L);
        world.runUntil(() -> world.store().inSync(log).size() == 3, LIMIT_MS, "all replicas in sync");
        world.broker(1).kill();
        assertThat(admin.groups().committed("billing").join()).containsEntry(ORDERS, 25L);
    }

    @Test
    void aStrayWithoutANoteIsAdoptedIntoAnotherTopicAndItsOwnStays() throws IOException {
        create("orders", 1, 3);
        write("orders", 1, 30);
        byte[] records = records(3, "orders-0");
        world.broker(3).kill();
        world.broker(3).disk().rename("orders-0", "orders-0" + KAFKAS_SUFFIX);
        startAll();
        assertThat(run("strays", "orders")).contains("without a note", "(the current one)");

        run("adopt", "/data/orders-0" + KAFKAS_SUFFIX + "/", "--topic", "rescued", "--execute");

        assertReplicated(new TopicPartition("rescued", 0), records);
        assertReplicated(ORDERS, records);
        assertThat(run("strays")).contains("No strays");
    }

    @Test
    void aDirectoryThatWasCopiedToARunningBrokerIsAdopted() {
        create("orders", 1, 3);
        write("orders", 1, 30);
        byte[] records = records(1, "orders-0");
        SimDisk.Copy copy = world.broker(1).disk().copy("orders-0");
        admin.deleteTopic("orders").join();
        world.runFor(2_000);
        world.broker(2).disk().restore(copy);
        world.runUntil(() -> hasAlarm(2), LIMIT_MS, "the alarm");

        run("adopt", "orders-0", "--execute");

        assertReplicated(ORDERS, records);
    }

    @Test
    void discardDeletesStraysOnlyAndEndsTheAlarm() {
        create("gone", 1, 3);
        write("gone", 1, 10);
        recreateWithStrays();
        byte[] recent = records(1, "orders-0");
        String stray = strayOn(1, ORDERS).directory();
        world.runUntil(() -> hasAlarm(1) && hasAlarm(2), LIMIT_MS, "the alarms");

        assertThat(run("discard", stray))
                .contains("under another topic id", "on broker 2 stays", "dry run")
                .doesNotContain("last copy");
        assertThat(run(
                        "discard",
                        stray,
                        strayOn(2, ORDERS).directory(),
                        strayOn(3, ORDERS).directory()))
                .contains("last copy");
        assertThat(world.broker(1).disk().exists(stray)).isTrue();
        assertThatThrownBy(() -> run("discard", "orders-0", "--broker", "1", "--execute"))
                .hasMessageContaining("there is no stray orders-0");

        run("discard", stray, "gone-0", "--broker", "1", "--execute");

        assertThat(world.broker(1).disk().paths())
                .noneMatch(path -> path.contains("gone-0") || path.contains("orders-0."));
        assertThat(records(1, "orders-0")).isEqualTo(recent);
        assertThat(List.of(hasAlarm(1), hasAlarm(2))).containsExactly(false, true);
    }

    @Test
    void nothingChangesWhileAReplicaIsDownOrTwoLogsCompete() {
        recreateWithStrays();
        String stray = strayOn(2, ORDERS).directory();
        String other = strayOn(1, ORDERS).directory();
        assertThatThrownBy(() -> run("adopt", stray, other, "--execute")).hasMessageContaining("choose either");
        assertThatThrownBy(() -> run("adopt", "meta.properties")).hasMessageContaining("not the name of a log");
        world.broker(3).stop();
        world.runUntil(() -> !world.broker(3).isRunning(), LIMIT_MS, "the stop");
        world.runFor(3_000);

        assertThatThrownBy(() -> run("adopt", stray, "--execute")).hasMessageContaining("broker 3 is not live");
        assertThatThrownBy(() -> run("strays")).hasMessageContaining("there may be more strays: broker 3 is not live");
        assertThat(partition(ORDERS).isOffline()).isFalse();
    }

    @Test
    void aBrokerRefusesLateStepsAndTheDeletionOfAReplica() {
        byte[] old = recreateWithStrays();
        StoredLog late = strayOn(1, ORDERS);
        run("adopt", strayOn(2, ORDERS).directory(), "--execute");
        assertReplicated(ORDERS, old);
        Uuid id = admin.topics().join().get(0).id();
        int epoch = partition(ORDERS).leaderEpoch();
        StoredLog replica = admin.strays().describe(1, List.of(ORDERS)).join().logs().stream()
                .filter(log -> !log.isStray())
                .findFirst()
                .orElseThrow();

        for (Suspended stale : List.of(new Suspended(ORDERS, id, epoch - 1), new Suspended(ORDERS, id, epoch))) {
            assertThatThrownBy(admin.strays().setAside(2, stale)::join).hasMessageContaining("has changed meanwhile");
            assertThatThrownBy(admin.strays().adopt(late, stale)::join).hasMessageContaining("has changed meanwhile");
        }
        assertThatThrownBy(admin.strays().discard(replica)::join).hasMessageContaining("there is no stray");
        assertThatThrownBy(admin.strays().choose(replica, "orders-0")::join).hasMessageContaining("there is no stray");
        assertReplicated(ORDERS, old);
    }

    /** Runs a command of {@code moldau log}, and returns all that it prints. */
    private String run(String verb, String... arguments) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        Console console = new Console(InputStream.nullInputStream(), stream, stream, Map.of(), false, false);
        AdminFactory admins = settings -> SimAdmin.of(world, beforeCall);
        AdminCommand command = switch (verb) {
            case "strays" -> new LogStrays(console, admins);
            case "discard" -> new LogDiscard(console, admins);
            default -> new LogAdopt(console, admins, pause -> world.runFor(pause.toMillis()));
        };
        new CommandLine(command).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        command.call();
        return output.toString(UTF_8);
    }

    /** Leaves a stray of orders-0 on each broker beside a shorter log, and returns the records of the strays. */
    private byte[] recreateWithStrays() {
        create("orders", 1, 3);
        write("orders", 1, 40);
        byte[] old = records(2, "orders-0");
        loseMetadata();
        create("orders", 1, 3);
        write("orders", 1, 10);
        return old;
    }

    private void create(String topic, int partitions, int replicas) {
        world.operator().createTopic(topic, partitions, replicas, Map.of());
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the topic");
        world.runFor(1_000);
    }

    /** The records are on the platters of all replicas afterwards. */
    private void write(String topic, int partitions, int count) {
        SimWriter writer = world.writer(topic, partitions, Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() >= count, LIMIT_MS, "records");
        writer.finish();
        world.runUntil(writer::isDone, LIMIT_MS, "the last records");
        world.runFor(1_000);
        world.brokers().forEach(node -> node.disk().flush());
    }

    private void commit(long offset) {
        admin.groups().commit("billing", Map.of(ORDERS, offset)).join();
        world.runFor(200);
    }

    /** The operator starts a new cluster on the old disks. */
    private void loseMetadata() {
        restartAll(() -> {
            world.storeMistakes().restore(new World(2).storeMistakes().backUp());
            world.brokers().forEach(node -> node.disk().remove("meta.properties"));
        });
    }

    private void restartAll(Runnable meanwhile) {
        world.brokers().forEach(SimNode::stop);
        world.runUntil(() -> world.brokers().stream().noneMatch(SimNode::isRunning), LIMIT_MS, "the stops");
        meanwhile.run();
        startAll();
    }

    private void startAll() {
        world.brokers().forEach(SimNode::ensureRunning);
        world.runUntil(
                () -> world.brokers().stream()
                        .map(SimNode::broker)
                        .allMatch(broker -> broker != null
                                && broker.image().isComplete()
                                && broker.image().brokerIds().size() == 3),
                LIMIT_MS,
                "the starts");
        world.runFor(2_000);
    }

    private boolean hasAlarm(int broker) {
        return Objects.requireNonNull(world.broker(broker).broker())
                .monitoring()
                .alarms()
                .isRaised(StrayAlarm.NAME);
    }

    /** The stray that was set aside last. */
    private StoredLog strayOn(int broker, TopicPartition partition) {
        return admin.strays().describe(broker, List.of()).join().logs().stream()
                .filter(log -> log.partition().equals(partition))
                .max(Comparator.comparingLong(StoredLog::setAsideMs))
                .orElseThrow();
    }

    private StoredLog inPlace(TopicPartition partition) {
        return Stream.of(1, 2, 3)
                .map(broker -> strayOn(broker, partition))
                .filter(log -> log.directory().equals(partition.toString()))
                .findFirst()
                .orElseThrow();
    }

    private PartitionDescription partition(TopicPartition id) {
        return TopicFinder.find(admin, id.topic()).partitions().get(id.partition());
    }

    /** Every replica gets in sync with these bytes, and consumers may read all of them. */
    private void assertReplicated(TopicPartition id, byte[] expected) {
        List<Integer> replicas = partition(id).replicas();
        world.runUntil(() -> world.store().inSync(id).containsAll(replicas), LIMIT_MS, "all replicas in sync");
        assertThat(expected).isNotEmpty();
        replicas.forEach(broker -> assertThat(records(broker, id.toString())).isEqualTo(expected));
        assertThat(admin.logs().ends(List.of(id)).join().all())
                .containsEntry(id, world.endOffset(id.topic(), id.partition()));
    }

    private byte[] records(int broker, String directory) {
        SimDisk disk = world.broker(broker).disk();
        var all = new ByteArrayOutputStream();
        disk.paths().stream()
                .filter(path -> path.startsWith(directory + "/") && path.endsWith(".log"))
                .sorted()
                .forEach(path -> all.writeBytes(disk.bytes(path)));
        return all.toByteArray();
    }
}
