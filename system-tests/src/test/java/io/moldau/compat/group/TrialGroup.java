package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.compat.group.MemberOutput.Assigned;
import io.moldau.process.BrokerFixture;
import io.moldau.process.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** A topic with steady writes, and a group with members of any version that reads it. Used by one thread. */
final class TrialGroup implements AutoCloseable {

    private static final int PARTITIONS = 6;
    private static final int RECORDS_PER_SECOND = 500;
    private static final int SESSION_TIMEOUT_MS = 120_000;

    /** For a member that crashes, as the group waits so long for it. It joins again if its session ends earlier. */
    private static final int SHORT_SESSION_TIMEOUT_MS = 5_000;

    private final BrokerFixture broker;
    private final Admin admin;
    private final String name;
    private final String assignor;
    private final SteadyWriter writer;
    private final List<RunningMember> members = new ArrayList<>();

    private TrialGroup(BrokerFixture broker, Admin admin, String name, String assignor) {
        this.broker = broker;
        this.admin = admin;
        this.name = name;
        this.assignor = assignor;
        this.writer = SteadyWriter.start(broker.bootstrap(), name, RECORDS_PER_SECOND);
    }

    /**
     * Creates the topic and starts to write.
     *
     * @param name the name of the topic and of the group
     */
    static TrialGroup start(BrokerFixture broker, String name, String assignor) throws Exception {
        Admin admin = broker.admin();
        admin.createTopics(List.of(new NewTopic(name, PARTITIONS, (short) 1)))
                .all()
                .get();
        return new TrialGroup(broker, admin, name, assignor);
    }

    /** Starts a dynamic member. */
    RunningMember join(String version) {
        return start(version, false, Map.of());
    }

    /** Starts a dynamic member in a process of its own, which can crash. */
    RunningMember joinAsProcess(String version) {
        return start(version, true, Map.of());
    }

    /** Starts a static member. */
    RunningMember joinAs(String instanceId, String version) {
        return start(version, false, Map.of("group.instance.id", instanceId));
    }

    private RunningMember start(String version, boolean inProcess, Map<String, String> own) {
        Map<String, String> settings = new HashMap<>(own);
        settings.put("group.id", name);
        settings.put("partition.assignment.strategy", assignor);
        settings.put("session.timeout.ms", Integer.toString(inProcess ? SHORT_SESSION_TIMEOUT_MS : SESSION_TIMEOUT_MS));
        settings.put("heartbeat.interval.ms", "300");
        String member = name + "-" + members.size();
        RunningMember started =
                RunningMember.start(version, inProcess, broker.directory(), member, broker.bootstrap(), name, settings);
        members.add(started);
        return started;
    }

    /** Waits until exactly these members share all partitions in one generation. */
    void awaitSettled(RunningMember... expected) {
        try {
            await(name + " of " + expected.length, () -> isShared(expected));
        } catch (RuntimeException e) {
            throw new AssertionError(
                    String.join(
                            "\n",
                            Arrays.stream(expected).map(RunningMember::tail).toList()),
                    e);
        }
    }

    private static boolean isShared(RunningMember[] expected) {
        List<Assigned> present = Arrays.stream(expected)
                .map(RunningMember::assigned)
                .flatMap(Optional::stream)
                .toList();
        return present.size() == expected.length
                && present.stream()
                                .map(each -> each.owner().generation())
                                .distinct()
                                .count()
                        == 1
                && present.stream().allMatch(each -> !each.partitions().isEmpty())
                && present.stream().mapToInt(each -> each.partitions().size()).sum() == PARTITIONS;
    }

    /**
     * Stops the writer, waits until the members have read all records, stops the members, and checks {@link
     * GroupRules}.
     */
    void finish() throws Exception {
        writer.finish();
        Map<Integer, Long> endOffsets = endOffsets();
        await(
                name + " read to the end",
                () -> GroupRules.unread(outputs(), endOffsets).isEmpty());
        await(name + " committed to the end", () -> committed().equals(endOffsets));
        members.stream().filter(RunningMember::isAlive).forEach(RunningMember::stop);

        assertThat(GroupRules.breaches(outputs(), endOffsets)).isEmpty();
        assertThat(committed()).as("committed by " + name).isEqualTo(endOffsets);
        System.out.printf(
                "GroupsIT: %s: %d members, %d generations, %d records%n",
                name,
                members.size(),
                outputs().stream()
                        .flatMap(output -> output.assignments().stream())
                        .mapToInt(assigned -> assigned.owner().generation())
                        .max()
                        .orElse(0),
                endOffsets.values().stream().mapToLong(Long::longValue).sum());
    }

    /** By partition; 0 where nothing is committed, as the writer may have left a partition out. */
    private Map<Integer, Long> committed() throws Exception {
        Map<Integer, Long> committed = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> committed.put(partition, 0L));
        admin.listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> committed.put(partition.partition(), offset.offset()));
        return committed;
    }

    private List<MemberOutput> outputs() {
        return members.stream().map(RunningMember::output).toList();
    }

    private Map<Integer, Long> endOffsets() throws Exception {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        IntStream.range(0, PARTITIONS)
                .forEach(partition -> wanted.put(new TopicPartition(name, partition), OffsetSpec.latest()));
        Map<Integer, Long> ends = new HashMap<>();
        admin.listOffsets(wanted)
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition.partition(), end.offset()));
        return ends;
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .until(condition);
    }

    @Override
    public void close() {
        writer.close();
        members.forEach(RunningMember::close);
        admin.close();
    }
}
