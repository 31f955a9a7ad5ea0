package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.OffsetCommitResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;

/**
 * One run of a coordinator alone, on a seed: members of both protocols come, go, crash and lose responses, while the
 * log lags, refuses, is compacted and fails over, topics change and the feature goes off. It tries far more orders of
 * events than the simulation of whole clusters can.
 */
@NullUnmarked
final class GroupModel {
    private static final int STEPS = 1_500;
    private static final List<List<String>> SUBSCRIPTIONS =
            List.of(List.of("orders"), List.of("orders"), List.of("orders", "other"), List.of());

    /** A bug that the rules must find. */
    enum Bug {
        NONE,
        /** The coordinator answers before its records are replicated. */
        ANSWERS_EARLY,
        /** A member's word that it still has a partition is lost. */
        TAKES_REVOCATION_FOR_DONE,
        /** A replay drops the partitions that a member is revoking. */
        FORGETS_REVOCATIONS,
        /** A replay gives each partition the member's epoch. */
        FORGETS_ASSIGNMENT_EPOCHS,
        /** Compaction drops a member's tombstone before the record that it deletes. */
        RESURRECTS_MEMBERS
    }

    private final SplittableRandom chance;
    private final Bug bug;
    private final GroupFixture fixture = new GroupFixture();
    private final List<TestConsumer> consumers = new ArrayList<>();
    private final List<TestClassic> classics = new ArrayList<>();
    private final Map<TestConsumer, Reply<ConsumerGroupHeartbeatResponse>> sent = new HashMap<>();

    /** Members that the coordinator has removed, and that still believe in their partitions; classic ones until this reset. */
    private final Map<Object, Integer> zombies = new HashMap<>();

    private int processes;

    /** The log as earlier coordinators have written it, and how many records the present one has loaded. */
    private final List<GroupRecord> history = new ArrayList<>();

    private int inherited;

    GroupModel(long seed, Bug bug) {
        this.chance = new SplittableRandom(seed);
        this.bug = bug;
        fixture.cluster.level(1);
        fixture.cluster.topic("orders", 5);
        fixture.cluster.topic("other", 2);
        fixture.cluster.settings = FakeSurroundings.settings(Map.of(
                "group.consumer.migration.policy", seed % 7 == 0 ? "upgrade" : "bidirectional",
                "group.consumer.assignment.interval.ms", seed % 3 == 0 ? "700" : "0"));
        String assignor = chance.nextBoolean() ? "range" : null;
        for (int i = chance.nextInt(1, 4); i > 0; i--) {
            TestConsumer consumer =
                    new TestConsumer(fixture, "c" + processes++).asStatic(chance.nextInt(3) == 0 ? "new" + i : null);
            consumer.assignor = assignor;
            consumers.add(consumer);
        }
        boolean cooperative = chance.nextBoolean();
        for (int i = chance.nextInt(4); i > 0; i--) {
            TestClassic classic = new TestClassic(fixture, cooperative);
            classic.instanceId = chance.nextInt(3) == 0 ? "old" + i : null;
            classics.add(classic);
        }
    }

    void run() {
        for (int step = 0; step < STEPS; step++) {
            int kind = chance.nextInt(100);
            if (kind < 45) {
                act(consumers.get(chance.nextInt(consumers.size())));
            } else if (kind < 85 && !classics.isEmpty()) {
                act(classics.get(chance.nextInt(classics.size())));
            } else if (kind < 93) {
                fixture.scheduler.advance(chance.nextInt(30) == 0 ? 20_000 : chance.nextInt(800));
            } else {
                disturb();
            }
            checkOwners();
        }
        converge();
        List<GroupRecord> log = fixture.journal.log();
        history.addAll(log.subList(inherited, log.size()));
        if (bug == Bug.NONE) {
            Kafka4Rules.assertLoads(history);
            // Compaction ends between two batches.
            int count = history.size() - (log.size() - inherited);
            Kafka4Rules.assertLoads(Replays.compact(history, count, true));
            Kafka4Rules.assertLoads(Replays.compact(history, count, false));
        }
    }

    private void act(TestConsumer consumer) {
        int kind = chance.nextInt(100);
        Reply<ConsumerGroupHeartbeatResponse> reply = sent.get(consumer);
        if (kind < 15) {
            consumer.revoke();
        } else if (kind < 20) {
            commit(consumer);
        } else if (reply != null) {
            if (kind < 25) {
                consumer.sendsAll = true;
                sent.remove(consumer);
            } else if (kind < 30) {
                sent.put(consumer, consumer.repeat());
            } else if (reply.isReceived()) {
                sent.remove(consumer);
                if (consumer.take(reply.get()) == ErrorCode.UNSUPPORTED_VERSION) {
                    restart(consumer);
                }
            }
        } else if (kind < 25) {
            consumer.leave(consumer.instanceId != null && chance.nextBoolean() ? -2 : -1);
            restart(consumer);
        } else if (kind < 26) {
            restart(consumer);
        } else if (kind < 30) {
            consumer.subscribe(
                    SUBSCRIPTIONS.get(chance.nextInt(SUBSCRIPTIONS.size())),
                    List.of("", "", "o.*", "x").get(chance.nextInt(4)));
        } else {
            ConsumerGroupHeartbeatRequest.Builder request = consumer.request();
            if (bug == Bug.TAKES_REVOCATION_FOR_DONE) {
                request.topicPartitions(List.of());
            }
            sent.put(consumer, consumer.send(request.build()));
        }
    }

    private void restart(TestConsumer consumer) {
        consumer.lose();
        consumer.id = "c" + processes++;
    }

    /** The owner of a partition may commit for it with the epoch that it knows, however old that is. */
    private void commit(TestConsumer consumer) {
        if (!consumer.told.isEmpty() && !zombies.containsKey(consumer) && fixture.state.consumerGroup(GROUP) != null) {
            PartitionId partition = consumer.told.last();
            MemberAssignment held = fixture.state.consumerGroup(GROUP).assignment(consumer.id);
            if (fixture.cluster.image().topic(partition.topic()) != null && held.epoch() >= consumer.epoch) {
                Reply<OffsetCommitResponse> reply = fixture.commit(consumer.commitRequest(partition, consumer.epoch));
                if (reply.isReceived()) {
                    assertThat(GroupFixture.onlyError(reply))
                            .as("an owner's commit")
                            .isNotEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
                }
            }
        }
    }

    private void act(TestClassic classic) {
        int kind = chance.nextInt(100);
        if (kind < 2) {
            classic.leave();
        } else if (kind < 3) {
            classic.restart();
        } else if (kind < 5) {
            classic.rejoin();
        } else if (!classic.isWaiting()) {
            classic.send();
        } else if (kind < 8) {
            classic.loseResponse();
        } else {
            classic.receive();
        }
    }

    private void disturb() {
        switch (chance.nextInt(16)) {
            case 0, 1 -> fixture.journal.hold();
            case 2, 3, 4, 5 -> fixture.journal.confirm();
            case 6 -> fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            case 7 -> fixture.journal.refuseOnce(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            case 8 -> fixture.journal.refuseAfter(chance.nextInt(1, 4), ErrorCode.COORDINATOR_NOT_AVAILABLE);
            case 9, 10 -> failOver();
            case 11 -> checkReplay();
            case 12 -> {
                if (chance.nextBoolean()) {
                    fixture.cluster.delete("other");
                }
                fixture.cluster.topic("other", 3);
            }
            case 13 -> level(chance.nextInt(5) == 0 ? 0 : 1);
            default -> level(1);
        }
    }

    private void level(int level) {
        fixture.cluster.level(level);
        fixture.loop.call(() -> fixture.shard.consumer().tidy());
    }

    /** The next coordinator has the replicated records, and perhaps the others. */
    private void failOver() {
        List<GroupRecord> log = fixture.journal.log();
        int kept = chance.nextBoolean() ? fixture.journal.replicated() : log.size();
        if (bug == Bug.ANSWERS_EARLY) {
            fixture.journal.confirm();
        }
        fixture.loop.call(() -> {
            fixture.shard.end();
            fixture.journal.fail(ErrorCode.NOT_COORDINATOR);
        });
        history.addAll(log.subList(inherited, kept));
        List<GroupRecord> loaded = compacted(log.subList(0, kept));
        inherited = loaded.size();
        fixture.failOverTo(loaded);
    }

    private void checkReplay() {
        assertThat(Replays.dump(Replays.replay(compacted(fixture.journal.log()))))
                .as("a replay")
                .isEqualTo(Replays.dump(fixture.state));
    }

    private List<GroupRecord> compacted(List<GroupRecord> log) {
        int count = chance.nextInt(log.size() + 1);
        boolean asCheckpoint = chance.nextBoolean();
        List<GroupRecord> records =
                Replays.compact(log.subList(0, count), count, !asCheckpoint && chance.nextBoolean());
        if (asCheckpoint) {
            Collections.shuffle(records, new Random(chance.nextLong()));
        }
        records.addAll(log.subList(count, log.size()));
        records.removeIf(record -> bug == Bug.RESURRECTS_MEMBERS
                && record instanceof ConsumerGroupRecord.Subscription member
                && member.value() == null);
        records.replaceAll(this::spoil);
        return records;
    }

    private GroupRecord spoil(GroupRecord record) {
        if (!(record instanceof ConsumerGroupRecord.Assignment of) || of.value() == null) {
            return record;
        }
        MemberAssignment held = of.value();
        SortedMap<PartitionId, Integer> assigned = new TreeMap<>(held.assigned());
        assigned.replaceAll((partition, since) -> bug == Bug.FORGETS_ASSIGNMENT_EPOCHS ? held.epoch() : since);
        return new ConsumerGroupRecord.Assignment(
                of.group(),
                of.member(),
                new MemberAssignment(
                        held.epoch(),
                        held.previousEpoch(),
                        held.state(),
                        assigned,
                        bug == Bug.FORGETS_REVOCATIONS ? new TreeMap<>() : held.revoking()));
    }

    private Set<String> memberIds() {
        Reply<Set<String>> ids = new Reply<>();
        fixture.loop.call(() -> ids.accept(fixture.shard.describeAll().stream()
                .flatMap(group -> group.consumer() == null
                        ? group.description().members().stream()
                                .map(DescribeGroupsResponse.DescribedGroupMember::memberId)
                        : group.consumer().members().stream().map(ConsumerGroupDescribeResponse.Member::memberId))
                .collect(Collectors.toSet())));
        return ids.get();
    }

    /** No partition has two owners, unless the coordinator has removed one of them, which cannot commit any more. */
    private List<PartitionId> checkOwners() {
        Set<String> members = memberIds();
        List<PartitionId> owned = new ArrayList<>();
        for (TestConsumer consumer : consumers) {
            if (!members.contains(consumer.id)) {
                zombies.put(consumer, 0);
            } else if (consumer.owned.isEmpty() && !sent.containsKey(consumer)) {
                zombies.remove(consumer);
            }
            owned.addAll(zombies.containsKey(consumer) ? Set.of() : consumer.owned);
        }
        for (TestClassic classic : classics) {
            if (!members.contains(classic.id)) {
                zombies.put(classic, classic.resets);
            } else if (zombies.getOrDefault(classic, 0) + 1 < classic.resets || classic.owned.isEmpty()) {
                zombies.remove(classic);
            }
            owned.addAll(zombies.containsKey(classic) ? Set.of() : classic.owned);
        }
        assertThat(owned).as("the partitions of all members").doesNotHaveDuplicates();
        return owned;
    }

    /** Without faults every partition that a member subscribes to gets one owner. */
    private void converge() {
        fixture.journal.refuse(null);
        fixture.journal.confirm();
        level(1);
        consumers.forEach(consumer -> consumer.subscribe(List.of("orders"), ""));
        sent.clear();
        for (int second = 0; second < 70; second++) {
            for (TestConsumer consumer : consumers) {
                consumer.beat();
                consumer.revoke();
                checkOwners();
            }
            classics.forEach(TestClassic::follow);
            fixture.scheduler.advance(1_000);
        }
        List<String> owned = new ArrayList<>();
        consumers.forEach(consumer -> owned.addAll(consumer.names()));
        classics.forEach(classic -> classic.owned.forEach(partition -> owned.add(fixture.cluster.nameOf(partition))));
        assertThat(owned).containsExactlyInAnyOrder("orders-0", "orders-1", "orders-2", "orders-3", "orders-4");
        assertThat(memberIds()).hasSize(consumers.size() + classics.size());
        checkReplay();
    }
}
