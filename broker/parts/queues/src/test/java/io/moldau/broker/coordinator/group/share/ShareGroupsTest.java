package io.moldau.broker.coordinator.group.share;

import static io.moldau.broker.coordinator.group.FakeSurroundings.INTERVAL_MS;
import static io.moldau.broker.coordinator.group.FakeSurroundings.SESSION_MS;
import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static io.moldau.protocol.api.ErrorCode.GROUP_ID_NOT_FOUND;
import static io.moldau.protocol.api.ErrorCode.NONE;
import static io.moldau.protocol.api.ErrorCode.UNKNOWN_MEMBER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.TestMember;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.consumer.HeartbeatCall;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Feature;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.ShareGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse.TopicPartitions;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class ShareGroupsTest {
    private static final GroupCaller CALLER = new GroupCaller("client", "/127.0.0.1", 1);

    private final GroupFixture fixture = ShareCoordinator.fixture();
    private final Worker ann = new Worker("ann");
    private final Worker bob = new Worker("bob");

    private final class Worker {
        final String id;
        int epoch;
        int intervalMs;
        int port;
        boolean isConnected = true;
        List<String> partitions = List.of();

        Worker(String id) {
            this.id = id;
        }

        Reply<ShareGroupHeartbeatResponse> send(int sentEpoch, List<String> topics) {
            var call = new ShareHeartbeat(
                    new ShareGroupHeartbeatRequest(GROUP, id, sentEpoch, null, topics),
                    CALLER,
                    new InetSocketAddress(port),
                    () -> isConnected);
            call.check();
            Reply<ShareGroupHeartbeatResponse> reply = new Reply<>();
            fixture.loop.call(() -> ShareGroups.of(fixture.shard).heartbeat(call, reply));
            return reply;
        }

        ErrorCode call(int sentEpoch, List<String> topics) {
            ShareGroupHeartbeatResponse response = send(sentEpoch, topics).get();
            if (response.errorCode() == 0) {
                epoch = response.memberEpoch();
                intervalMs = response.heartbeatIntervalMs();
            }
            if (response.assignment() != null) {
                partitions = PartitionId.of(
                                response.assignment().topicPartitions(),
                                TopicPartitions::topicId,
                                TopicPartitions::partitions)
                        .stream()
                        .map(fixture.cluster::nameOf)
                        .toList();
            }
            return ErrorCode.of(response.errorCode());
        }

        ErrorCode join() {
            return call(0, List.of("jobs"));
        }

        ErrorCode beat() {
            return call(epoch, null);
        }

        ErrorCode leave() {
            return call(-1, null);
        }
    }

    @BeforeEach
    void turnOn() {
        level(1);
        fixture.cluster.topic("jobs", 4);
    }

    private void level(int level) {
        fixture.cluster.features = FinalizedFeatures.of(Map.of(Feature.SHARE, level, Feature.GROUPS, 1));
        fixture.loop.call(() -> fixture.shard.tidy());
    }

    private void joinBoth() {
        assertThat(List.of(ann.join(), bob.join(), ann.beat())).containsOnly(NONE);
    }

    private DescribedGroup describe() {
        Reply<DescribedGroup> reply = new Reply<>();
        fixture.loop.call(() -> ShareGroups.of(fixture.shard).describe(GROUP, reply));
        return reply.get();
    }

    private List<String> members() {
        return describe().members().stream().map(member -> member.memberId()).toList();
    }

    private List<ListedGroup> list(List<String> states, List<String> types) {
        Reply<List<ListedGroup>> reply = new Reply<>();
        fixture.loop.call(() -> reply.accept(fixture.shard.list(states, types)));
        return reply.get();
    }

    @Test
    void aMemberGetsItsPartitionsAsItJoins() {
        ann.join();
        assertThat(ann.partitions).hasSize(4);
        bob.join();
        assertThat(bob.partitions).containsExactly("jobs-2", "jobs-3");
        ann.beat();
        assertThat(ann.partitions).containsExactly("jobs-0", "jobs-1");
        assertThat(List.of(
                        ann.epoch,
                        bob.epoch,
                        describe().groupEpoch(),
                        describe().assignmentEpoch()))
                .containsOnly(3);
        assertThat(ann.intervalMs).isEqualTo(INTERVAL_MS);
    }

    @Test
    void aQuietHeartbeatWritesNothingAndWaitsForNobody() {
        joinBoth();
        int records = fixture.journal.log().size();
        fixture.journal.hold();

        assertThat(ann.send(ann.epoch, null).get().assignment()).isNull();
        assertThat(ann.send(ann.epoch, List.of("jobs")).get().assignment()).isNotNull();
        assertThat(fixture.journal.log()).hasSize(records);
    }

    @Test
    void aJoinIsAnsweredOnlyWhenItIsReplicated() {
        fixture.journal.hold();
        Reply<ShareGroupHeartbeatResponse> reply = ann.send(0, List.of("jobs"));
        assertThat(reply.isReceived()).isFalse();
        fixture.loop.call(fixture.journal::confirm);
        assertThat(reply.get().memberEpoch()).isEqualTo(2);
    }

    @Test
    void theOthersTakeOverAfterALeaveAndReturnSoonForAWhile() {
        joinBoth();
        bob.leave();
        ann.beat();
        assertThat(ann.partitions).hasSize(4);
        assertThat(ann.intervalMs).isEqualTo(500);

        fixture.scheduler.advance(2 * INTERVAL_MS);
        ann.beat();
        assertThat(ann.intervalMs).isEqualTo(INTERVAL_MS);
    }

    @Test
    void aSuccessorTakesThePartitionsOfWhichNoOtherHasHeard() {
        joinBoth();
        List<String> left = ann.partitions;
        ann.leave();
        Worker eve = new Worker("eve");
        eve.join();
        assertThat(eve.partitions).isEqualTo(left);
    }

    @Test
    void topicsAndPartitionsAppearAndVanish() {
        ann.call(0, List.of("later"));
        assertThat(ann.partitions).isEmpty();
        assertThat(ann.intervalMs).isEqualTo(500);
        fixture.cluster.topic("later", 1);
        ann.beat();
        assertThat(ann.partitions).containsExactly("later-0");
        fixture.cluster.topic("later", 2);
        ann.beat();
        assertThat(ann.partitions).containsExactly("later-0", "later-1");

        int epoch = ann.epoch;
        fixture.cluster.topic("other", 1);
        ann.beat();
        assertThat(ann.epoch).isEqualTo(epoch);

        fixture.cluster.delete("later");
        fixture.cluster.topic("later", 2);
        ann.beat();
        assertThat(ann.epoch).isEqualTo(epoch + 1);
        assertThat(ann.partitions).containsExactly("later-0", "later-1");
        fixture.cluster.delete("later");
        ann.beat();
        assertThat(ann.partitions).isEmpty();
    }

    @Test
    void whileTheAssignorPausesAMemberOnlyLosesWhatItHasDropped() {
        fixture.cluster.shareSettings = ShareSettings.of(Map.of("share.assignment.interval.ms", "2000"));
        fixture.cluster.topic("other", 1);
        ann.join();
        ann.call(ann.epoch, List.of("other"));
        assertThat(ann.partitions).isEmpty();
        assertThat(ann.intervalMs).isEqualTo(2_000);

        fixture.scheduler.advance(2_000);
        ann.beat();
        assertThat(ann.partitions).containsExactly("other-0");
    }

    @Test
    void aMemberMayRepeatItsEpochAfterAnyNumberOfLostResponses() {
        ann.join();
        for (String other : List.of("bob", "eve")) {
            new Worker(other).join();
            ann.send(ann.epoch, List.of("jobs"));
        }
        assertThat(ann.call(5, null)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(ann.call(1, null)).isEqualTo(ErrorCode.FENCED_MEMBER_EPOCH);
        assertThat(ann.beat()).isEqualTo(NONE);
        assertThat(ann.epoch).isEqualTo(4);
    }

    @Test
    void aMemberThatRepeatsItsRequestOnANewConnectionGetsTheLostAssignment() {
        ann.join();
        bob.join();
        var lost = ann.send(ann.epoch, null).get().assignment();
        ann.port++;
        assertThat(ann.send(ann.epoch, null).get().assignment()).isNotNull().isEqualTo(lost);
    }

    @Test
    void strangersAreRefused() {
        assertThat(List.of(ann.call(1, null), ann.leave())).containsOnly(GROUP_ID_NOT_FOUND);
        ann.join();
        assertThat(List.of(bob.call(2, null), bob.leave())).containsOnly(UNKNOWN_MEMBER_ID);
        ann.leave();
        assertThat(List.of(ann.call(2, null), ann.leave())).containsOnly(UNKNOWN_MEMBER_ID);
    }

    @Test
    void aFullGroupAdmitsOnlyItsMembers() {
        fixture.cluster.shareSettings = ShareSettings.of(
                BrokerConfig.of(Map.of("group.share.max.size", "1")).settings());
        assertThat(List.of(ann.join(), bob.join(), ann.join()))
                .containsExactly(NONE, ErrorCode.GROUP_MAX_SIZE_REACHED, NONE);
    }

    @Test
    void aSilentMemberExpiresAndSoonerIfItsConnectionIsClosed() {
        joinBoth();
        bob.isConnected = false;
        fixture.scheduler.advance(FakeSurroundings.DISCONNECT_MS);
        assertThat(members()).containsExactly("ann");
        fixture.scheduler.advance(SESSION_MS - FakeSurroundings.DISCONNECT_MS - 1);
        assertThat(members()).containsExactly("ann");

        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        fixture.scheduler.advance(1);
        fixture.journal.refuse(null);
        fixture.scheduler.advance(1_000);
        assertThat(describe().groupState()).isEqualTo("Empty");
    }

    @Test
    void aFailoverFencesNobodyAndMovesNothing() {
        joinBoth();
        int records = fixture.journal.log().size();
        fixture.failOver();

        assertThat(List.of(bob.beat(), ann.beat())).containsOnly(NONE);
        assertThat(fixture.journal.log()).hasSize(records);
        fixture.failOver();
        fixture.scheduler.advance(SESSION_MS);
        assertThat(members()).isEmpty();
    }

    @Test
    void theNextCoordinatorAssignsNewPartitionsOnceItKnowsAllTopics() {
        ann.join();
        fixture.failOver();
        fixture.cluster.topic("jobs", 5);
        fixture.cluster.isComplete = false;
        assertThat(List.of(ann.beat(), bob.join())).containsExactly(NONE, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(ann.partitions).hasSize(4);

        fixture.cluster.isComplete = true;
        ann.beat();
        assertThat(ann.partitions).hasSize(5);
        assertThat(ann.epoch).isEqualTo(3);
    }

    @Test
    void listsDescribesAndDeletesOnlyAnEmptyGroupWhichNeverExpires() {
        ann.join();
        assertThat(list(List.of("stable"), List.of("SHARE")))
                .containsExactly(new ListedGroup(GROUP, "share", "Stable", "share"));
        assertThat(list(List.of(), List.of("classic", "consumer"))).isEmpty();
        assertThat(describe()
                        .members()
                        .get(0)
                        .assignment()
                        .topicPartitions()
                        .get(0)
                        .topicName())
                .isEqualTo("jobs");
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);

        ann.leave();
        fixture.scheduler.advance(2 * GroupFixture.RETENTION_MS);
        assertThat(list(List.of(), List.of())).containsExactly(new ListedGroup(GROUP, "share", "Empty", "share"));
        assertThat(List.of(fixture.deleteGroup(), fixture.deleteGroup())).containsExactly(NONE, GROUP_ID_NOT_FOUND);
        List<GroupRecord> log = fixture.journal.log();
        assertThat(Replays.compact(log, log.size(), false)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOtherProtocolsCannotUseTheIdOfAShareGroup(boolean isEmpty) {
        ann.join();
        if (isEmpty) {
            ann.leave();
        }
        int records = fixture.journal.log().size();

        assertThat(TestMember.error(fixture.member("c").send())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(fixture.member("c").heartbeat()).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(fixture.commitSimply("jobs", 0, 1)).isEqualTo(GROUP_ID_NOT_FOUND);
        assertThat(fixture.committed("jobs", 0)).isEqualTo(-1);
        assertThat(fixture.state()).isEqualTo("Dead");
        Reply<OffsetDeleteResponse> deleted = new Reply<>();
        Reply<ConsumerGroupHeartbeatResponse> joined = new Reply<>();
        var join = ConsumerGroupHeartbeatRequest.builder()
                .groupId(GROUP)
                .memberId("c")
                .build();
        fixture.loop.call(() -> {
            fixture.shard.deleteOffsets(
                    OffsetDeleteRequest.builder().groupId(GROUP).build(), deleted);
            fixture.shard.consumer().heartbeat(new HeartbeatCall(join, null), joined);
        });
        assertThat(List.of(deleted.get().errorCode(), joined.get().errorCode()))
                .containsOnly(GROUP_ID_NOT_FOUND.code());
        assertThat(joined.get().errorMessage()).endsWith("is a share group");
        assertThat(fixture.journal.log()).hasSize(records);
    }

    @Test
    void aShareGroupCannotUseTheIdOfAnother() {
        fixture.member("pending").send();
        assertThat(ann.join()).isEqualTo(GROUP_ID_NOT_FOUND);
        fixture.failOver();
        fixture.commitSimply("jobs", 0, 1);
        assertThat(ann.join()).isEqualTo(GROUP_ID_NOT_FOUND);
        assertThat(describe().errorMessage()).endsWith("is not a share group");
    }

    @Test
    void aClassicGroupThatKafkaHasMadeHidesTheShareGroupUntilItIsDeleted() {
        ann.join();
        List<GroupRecord> log = new ArrayList<>(fixture.journal.log());
        log.add(new GroupRecord.GroupStored(GROUP, new StoredGroup("consumer", 2, null, null, 0, List.of())));
        fixture.loop.call(fixture.shard::end);
        fixture.failOverTo(log);

        assertThat(list(List.of(), List.of())).containsExactly(new ListedGroup(GROUP, "consumer", "Empty", "classic"));
        assertThat(List.of(ann.beat(), ann.join())).containsOnly(GROUP_ID_NOT_FOUND);
        assertThat(fixture.commitSimply("jobs", 0, 1)).isEqualTo(NONE);
        fixture.deleteGroup();
        assertThat(describe().groupState()).isEqualTo("Empty");
        assertThat(ann.join()).isEqualTo(NONE);
    }

    @Test
    void withoutTheFeatureMembersAreRemovedAndTheGroupStays() {
        joinBoth();
        level(0);
        assertThat(ann.send(ann.epoch, null).get().errorMessage()).contains("share.version");
        assertThat(ann.join()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(list(List.of("Empty"), List.of("share"))).hasSize(1);
        level(1);
        assertThat(List.of(ann.beat(), ann.join())).containsExactly(UNKNOWN_MEMBER_ID, NONE);
    }

    @Test
    void afterRandomStepsRefusalsAndCompactionsEveryPartitionHasAMember() {
        SplittableRandom random = new SplittableRandom(1);
        List<Worker> workers =
                IntStream.range(0, 7).mapToObj(i -> new Worker("w" + i)).toList();
        for (int step = 0; step < 2_000; step++) {
            Worker worker = workers.get(random.nextInt(workers.size()));
            if (random.nextInt(5) == 0) {
                fixture.journal.refuseAfter(random.nextInt(3), ErrorCode.COORDINATOR_NOT_AVAILABLE);
            }
            switch (random.nextInt(6)) {
                case 0 -> worker.leave();
                case 1, 2 -> worker.join();
                case 3 -> fixture.scheduler.advance(random.nextInt(10_000));
                case 4 -> {
                    List<GroupRecord> log = fixture.journal.log();
                    Map<String, Object> before = Replays.dump(fixture.state);
                    List<GroupRecord> compacted = Replays.compact(log, log.size(), random.nextBoolean());
                    Collections.shuffle(compacted, new Random(step));
                    fixture.loop.call(fixture.shard::end);
                    fixture.failOverTo(compacted);
                    assertThat(Replays.dump(fixture.state)).isEqualTo(before);
                }
                default -> worker.call(Math.max(0, worker.epoch), List.of("jobs"));
            }
            if (step % 10 == 0) {
                fixture.journal.refuse(null);
                assertCovered(workers.stream()
                        .filter(each -> members().contains(each.id))
                        .toList());
            }
        }
    }

    private void assertCovered(List<Worker> present) {
        present.forEach(worker -> assertThat(worker.join()).isEqualTo(NONE));
        assertThat(present).allSatisfy(worker -> assertThat(worker.partitions).isNotEmpty());
        assertThat(present.stream()
                        .flatMap(worker -> worker.partitions.stream())
                        .distinct())
                .hasSize(present.isEmpty() ? 0 : 4);
    }

    @Test
    void readsAndWritesTheStoredSamples() {
        ann.join();
        GroupRecordFormat format = new GroupRecordFormat();
        HexFormat hex = HexFormat.of();
        List<GroupRecord> latest =
                Replays.compact(fixture.journal.log(), fixture.journal.log().size(), false);
        List<String> samples = List.of(
                "4e20000463726577 0000000000020000000200",
                "4e210004637265770003616e6e 00000007636c69656e740b2f3132372e302e302e3102056a6f62730000000200000000"
                        + "020000000000000007000000000000000105000000000000000100000002000000030000");

        assertThat(latest.stream()
                        .map(each -> hex.formatHex(format.key(each)) + " " + hex.formatHex(format.value(each))))
                .containsExactlyElementsOf(samples);
        assertThat(samples.stream()
                        .map(sample -> sample.split(" ", -1))
                        .map(parts -> format.read(
                                ByteBuffer.wrap(hex.parseHex(parts[0])), ByteBuffer.wrap(hex.parseHex(parts[1])))))
                .containsExactlyElementsOf(latest);
    }
}
