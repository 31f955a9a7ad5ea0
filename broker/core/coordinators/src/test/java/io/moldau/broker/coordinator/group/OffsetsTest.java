package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static io.moldau.broker.coordinator.group.GroupFixture.RETENTION_CHECK_MS;
import static io.moldau.broker.coordinator.group.GroupFixture.RETENTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.common.Tombstones;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestPartition;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Committed offsets: who may commit, and when offsets expire or are deleted. */
class OffsetsTest {

    private final GroupFixture fixture = new GroupFixture();

    private TestMember member(String... topics) {
        TestMember member = fixture.member("a");
        member.metadata = TestMember.subscription(topics);
        member.sessionTimeoutMs = 1_800_000;
        Reply<JoinGroupResponse> join = member.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        member.enter(join);
        member.sync(member);
        return member;
    }

    private void pass(long ms, TestMember... alive) {
        for (long passed = 0; passed < ms; passed += RETENTION_CHECK_MS) {
            fixture.scheduler.advance(RETENTION_CHECK_MS);
            for (TestMember member : alive) {
                member.heartbeat();
            }
        }
    }

    private ErrorCode deleteOffset(String topic, int... partitions) {
        Reply<OffsetDeleteResponse> reply = new Reply<>();
        OffsetDeleteRequest request = OffsetDeleteRequest.builder()
                .groupId(GROUP)
                .topics(List.of(new OffsetDeleteRequestTopic(
                        topic,
                        IntStream.of(partitions)
                                .mapToObj(OffsetDeleteRequestPartition::new)
                                .toList())))
                .build();
        fixture.loop.call(() -> fixture.shard.deleteOffsets(request, reply));
        ErrorCode whole = ErrorCode.of(reply.get().errorCode());
        return whole != ErrorCode.NONE
                ? whole
                : ErrorCode.of(reply.get().topics().get(0).partitions().get(0).errorCode());
    }

    @Test
    void aFetchReturnsAllFieldsOfACommit() {
        OffsetCommitRequestPartition partition = OffsetCommitRequestPartition.builder()
                .partitionIndex(3)
                .committedOffset(42)
                .committedLeaderEpoch(7)
                .committedMetadata("half way")
                .build();
        fixture.commit(OffsetCommitRequest.builder()
                .groupId(GROUP)
                .topics(List.of(new OffsetCommitRequestTopic("orders", List.of(partition))))
                .build());
        OffsetFetchResponseGroup all = fixture.fetch(OffsetFetchRequestGroup.builder()
                        .groupId(GROUP)
                        .topics(null)
                        .build())
                .get();
        assertThat(all.topics()).hasSize(1);
        assertThat(all.topics().get(0).partitions())
                .containsExactly(new OffsetFetchResponsePartitions(3, 42, 7, "half way", (short) 0));
    }

    @Test
    void unknownGroupsAndPartitionsAreNoErrors() {
        OffsetFetchResponseGroup found = fixture.fetch(OffsetFetchRequestGroup.builder()
                        .groupId("unknown")
                        .topics(List.of(new OffsetFetchRequestTopics("orders", List.of(0))))
                        .build())
                .get();
        assertThat(found.errorCode()).isZero();
        assertThat(found.topics().get(0).partitions())
                .containsExactly(new OffsetFetchResponsePartitions(0, -1, -1, "", (short) 0));
        assertThat(fixture.fetch(OffsetFetchRequestGroup.builder()
                                .groupId("unknown")
                                .topics(null)
                                .build())
                        .get()
                        .topics())
                .isEmpty();
    }

    @Test
    void aCommitIsAcknowledgedAndVisibleWhenItIsReplicated() {
        fixture.commitSimply("orders", 0, 1);
        fixture.journal.hold();
        OffsetCommitRequest second = OffsetCommitRequest.builder()
                .groupId(GROUP)
                .topics(List.of(GroupFixture.topic("orders", 0, 2, "")))
                .build();
        Reply<OffsetCommitResponse> committed = fixture.commit(second);
        Reply<OffsetFetchResponseGroup> fetched = fixture.fetch(
                OffsetFetchRequestGroup.builder().groupId(GROUP).topics(null).build());
        fixture.commit(second);
        assertThat(committed.isReceived()).isFalse();
        assertThat(fetched.isReceived()).isFalse();
        fixture.journal.confirm();
        assertThat(GroupFixture.onlyError(committed)).isEqualTo(ErrorCode.NONE);
        assertThat(fetched.get().topics().get(0).partitions().get(0).committedOffset())
                .isEqualTo(2);
    }

    @Test
    void aCommitThatIsNotReplicatedIsNeitherAcknowledgedNorVisible() {
        fixture.journal.hold();
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(GROUP)
                .topics(List.of(GroupFixture.topic("orders", 0, 2, "")))
                .build();
        Reply<OffsetCommitResponse> committed = fixture.commit(request);
        Reply<OffsetFetchResponseGroup> fetched = fixture.fetch(
                OffsetFetchRequestGroup.builder().groupId(GROUP).topics(null).build());
        fixture.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(GroupFixture.onlyError(committed)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(ErrorCode.of(fetched.get().errorCode())).isEqualTo(ErrorCode.NOT_COORDINATOR);
        assertThat(fetched.get().topics()).isEmpty();
    }

    @Test
    void aCommitTooLargeForTheLogIsRefusedWithAnErrorOfOffsetCommit() {
        fixture.journal.refuse(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(fixture.commitSimply("orders", 0, 1)).isEqualTo(ErrorCode.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void tooLargeMetadataFailsOnlyItsPartition() {
        Reply<OffsetCommitResponse> reply = fixture.commit(OffsetCommitRequest.builder()
                .groupId(GROUP)
                .topics(List.of(
                        GroupFixture.topic("orders", 0, 1, "x".repeat(17)),
                        GroupFixture.topic("orders", 1, 2, "x".repeat(16)),
                        GroupFixture.topic("orders", 2, 3, null)))
                .build());
        assertThat(reply.get().topics())
                .extracting(topic -> ErrorCode.of(topic.partitions().get(0).errorCode()))
                .containsExactly(ErrorCode.OFFSET_METADATA_TOO_LARGE, ErrorCode.NONE, ErrorCode.NONE);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
        assertThat(fixture.committed("orders", 1)).isEqualTo(2);
        assertThat(fixture.committed("orders", 2)).isEqualTo(3);
    }

    @Test
    void onlyMembersCommitForAGroupWithMembers() {
        assertThat(fixture.commitSimply("orders", 0, 1)).isEqualTo(ErrorCode.NONE);
        TestMember member = member("orders");
        assertThat(fixture.commitSimply("orders", 0, 2)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(member.commit("orders", 0, 3)).isEqualTo(ErrorCode.NONE);
        member.leave();
        assertThat(member.commit("orders", 0, 4)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(fixture.commitSimply("orders", 0, 5)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.committed("orders", 0)).isEqualTo(5);
    }

    @Test
    void aMemberOfAnUnknownGroupIsRefused() {
        TestMember ghost = fixture.member("ghost");
        ghost.id = "ghost-1";
        ghost.generation = 4;
        assertThat(ghost.commit("orders", 0, 1)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(fixture.journal.log()).isEmpty();
    }

    @Test
    void offsetsOfAGroupThatNeverHadMembersExpireAfterTheirCommit() {
        fixture.commitSimply("orders", 0, 1);
        pass(RETENTION_MS / 2);
        fixture.commitSimply("orders", 1, 1);
        pass(RETENTION_MS / 2);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
        assertThat(fixture.committed("orders", 1)).isEqualTo(1);
        pass(RETENTION_MS / 2);
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void offsetsOfAGroupExpireAfterItBecameEmpty() {
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        pass(2 * RETENTION_MS, member);
        assertThat(fixture.committed("orders", 0)).isEqualTo(1);
        member.leave();
        pass(RETENTION_MS - RETENTION_CHECK_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(1);
        pass(2 * RETENTION_CHECK_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void offsetsOfUnsubscribedTopicsExpireInAStableGroup() {
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        member.commit("returns", 0, 1);
        pass(RETENTION_MS + RETENTION_CHECK_MS, member);
        assertThat(fixture.committed("orders", 0)).isEqualTo(1);
        assertThat(fixture.committed("returns", 0)).isEqualTo(-1);
    }

    @Test
    void noOffsetExpiresDuringARebalance() {
        TestMember member = member("orders");
        member.rebalanceTimeoutMs = Integer.MAX_VALUE;
        member.enter(member.join());
        member.sync(member);
        member.commit("returns", 0, 1);
        fixture.member("next").join();
        pass(RETENTION_MS + RETENTION_CHECK_MS, member);
        assertThat(fixture.state()).isEqualTo("PreparingRebalance");
        assertThat(fixture.committed("returns", 0)).isEqualTo(1);
    }

    @Test
    void aCommitMayHaveItsOwnRetentionTime() {
        OffsetCommitRequest brief = OffsetCommitRequest.builder()
                .groupId(GROUP)
                .retentionTimeMs(3L * RETENTION_CHECK_MS)
                .topics(List.of(GroupFixture.topic("orders", 0, 1, "")))
                .build();
        fixture.commit(brief);
        pass(2 * RETENTION_CHECK_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(1);
        pass(2 * RETENTION_CHECK_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
        OffsetCommitRequest endless = OffsetCommitRequest.builder()
                .groupId(GROUP)
                .retentionTimeMs(Long.MAX_VALUE)
                .topics(List.of(GroupFixture.topic("orders", 0, 1, "")))
                .build();
        fixture.commit(endless);
        assertThat(((OffsetCommitted) fixture.journal.last()).offset().expireTimestampMs())
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theNextSweepDeletesAnEmptyGroupWithoutOffsets() {
        member("orders").leave();
        assertThat(fixture.state()).isEqualTo("Empty");
        pass(RETENTION_CHECK_MS);
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void offsetsOfDeletedTopicsAreDeletedInAllGroups() {
        for (int i = 0; i < 1_200; i++) {
            fixture.commit(OffsetCommitRequest.builder()
                    .groupId("group" + i)
                    .topics(List.of(GroupFixture.topic("orders", 0, 1, ""), GroupFixture.topic("kept", 0, 1, "")))
                    .build());
        }
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("orders", "unknown")));
        fixture.scheduler.runReady();
        for (int i = 0; i < 1_200; i++) {
            assertThat(fixture.state.offsets("group" + i).topics()).containsOnlyKeys("kept");
        }
    }

    @Test
    void anEmptyGroupIsDeletedWithItsLastTopic() {
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        member.commit("returns", 0, 1);
        member.leave();
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("orders")));
        assertThat(fixture.state()).isEqualTo("Empty");
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("returns")));
        assertThat(fixture.state()).isEqualTo("Dead");
    }

    @Test
    void aSweepStopsWithItsCoordinator() {
        for (int i = 0; i < 1_200; i++) {
            fixture.commit(OffsetCommitRequest.builder()
                    .groupId("group" + i)
                    .topics(List.of(GroupFixture.topic("orders", 0, 1, "")))
                    .build());
        }
        int before = fixture.journal.log().size();
        fixture.loop.call(() -> fixture.shard.topicsDeleted(List.of("orders")));
        int after = fixture.journal.log().size();
        assertThat(after).isBetween(before + 1, before + 1_199);
        fixture.loop.call(fixture.shard::end);
        fixture.scheduler.runReady();
        assertThat(fixture.journal.log()).hasSize(after);
    }

    @Test
    void offsetsAreDeletedUnlessAMemberConsumesTheTopic() {
        assertThat(deleteOffset("orders", 0)).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        member.commit("returns", 0, 1);
        assertThat(deleteOffset("orders", 0)).isEqualTo(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
        assertThat(deleteOffset("returns", 0)).isEqualTo(ErrorCode.NONE);
        assertThat(deleteOffset("returns", 9)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.committed("returns", 0)).isEqualTo(-1);
        member.leave();
        fixture.commitSimply("orders", 1, 1);
        assertThat(deleteOffset("orders", 1)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.state()).as("with another offset").isEqualTo("Empty");
        assertThat(deleteOffset("orders", 0)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
        assertThat(fixture.state()).as("without its last offset").isEqualTo("Dead");
    }

    @Test
    void offsetsOfAConnectGroupWithMembersCannotBeDeleted() {
        TestMember worker = fixture.member("worker");
        worker.protocolType = "connect";
        worker.send();
        worker.join();
        assertThat(deleteOffset("orders", 0)).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
    }

    @Test
    void aPartitionThatADeletionNamesTwiceCountsOnce() {
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        member.commit("orders", 1, 1);
        member.leave();

        assertThat(deleteOffset("orders", 0, 0)).isEqualTo(ErrorCode.NONE);

        assertThat(fixture.state.group(GROUP))
                .as("the group, which still has an offset")
                .isNotNull();
    }

    @Test
    void aMalformedSubscriptionCoversAllTopics() {
        TestMember member = fixture.member("a");
        member.metadata = new byte[] {0, 0, 0, 0, 0};
        Reply<JoinGroupResponse> join = member.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        member.enter(join);
        member.sync(member);
        member.commit("orders", 0, 1);
        assertThat(deleteOffset("orders", 0)).isEqualTo(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
    }

    @Test
    void onlyAGroupWithoutMembersCanBeDeleted() {
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        TestMember member = member("orders");
        for (int partition = 0; partition < 2 * Tombstones.BATCH; partition++) {
            member.commit("orders", partition, 1);
        }
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        member.leave();
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.state()).isEqualTo("Dead");
        assertThat(fixture.state.groupIds()).isEmpty();
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    @Test
    void aGroupStaysIfTheLogRefusesItsDeletion() {
        member("orders").leave();
        fixture.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(fixture.state()).isEqualTo("Empty");
    }

    @Test
    void aDeletionIsAcknowledgedWhenAllTombstonesAreReplicated() {
        for (int partition = 0; partition < 2 * Tombstones.BATCH; partition++) {
            fixture.commitSimply("orders", partition, 1);
        }
        fixture.journal.hold();
        Reply<ErrorCode> deleted = new Reply<>();
        fixture.loop.call(() -> fixture.shard.deleteGroup(GROUP, deleted));
        assertThat(deleted.isReceived()).isFalse();
        fixture.journal.confirm();
        assertThat(deleted.get()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aGroupWithAPendingMemberCanBeDeleted() {
        TestMember pending = fixture.member("pending");
        pending.id = pending.send().get().memberId();
        assertThat(fixture.deleteGroup()).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.state()).isEqualTo("Dead");
        assertThat(TestMember.error(pending.send())).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void anEmptyGroupWithAPendingMemberDoesNotExpire() {
        member("orders").leave();
        TestMember next = fixture.member("next");
        next.sessionTimeoutMs = 1_800_000;
        next.send();
        pass(RETENTION_CHECK_MS);
        assertThat(fixture.state.group(GROUP)).isNotNull();
        assertThat(fixture.state()).isEqualTo("Empty");
    }

    @Test
    void groupsAreListedByStateAndType() {
        fixture.commitSimply("orders", 0, 1);
        TestMember member = member("orders");
        fixture.commit(OffsetCommitRequest.builder()
                .groupId("simple")
                .topics(List.of(GroupFixture.topic("orders", 0, 1, "")))
                .build());
        fixture.loop.call(() -> {
            assertThat(fixture.shard.list(List.of(), List.of()))
                    .extracting(group -> group.groupId() + " " + group.protocolType() + " " + group.groupState() + " "
                            + group.groupType())
                    .containsExactlyInAnyOrder("crew consumer Stable classic", "simple  Empty classic");
            assertThat(fixture.shard.list(List.of("stable", "Dead"), List.of("CLASSIC")))
                    .extracting(group -> group.groupId())
                    .containsExactly("crew");
            assertThat(fixture.shard.list(List.of(), List.of("consumer"))).isEmpty();
        });
        member.leave();
        assertThat(fixture.describe().protocolType()).isEqualTo("consumer");
    }

    /** The log still has the members, so the time at which they left is unknown. */
    @Test
    void noOffsetExpiresWhileTheLogRefusesThatAGroupIsEmpty() {
        TestMember member = member("orders");
        member.commit("orders", 0, 1);
        pass(RETENTION_MS, member);
        fixture.journal.refuseOnce(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        member.leave();
        fixture.journal.refuseOnce(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        pass(RETENTION_CHECK_MS);

        assertThat(fixture.committed("orders", 0)).isEqualTo(1);
        pass(RETENTION_MS + 2 * RETENTION_CHECK_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
    }
}
