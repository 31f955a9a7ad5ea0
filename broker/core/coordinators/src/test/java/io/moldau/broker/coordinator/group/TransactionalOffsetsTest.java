package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;
import static io.moldau.broker.coordinator.group.GroupFixture.RETENTION_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Offsets that a producer commits in its transaction (KIP-98, KIP-447). */
class TransactionalOffsetsTest {
    private static final long PRODUCER = 7;

    private final GroupFixture fixture = new GroupFixture();

    private ErrorCode commit(long producerId, int generation, String memberId, long offset) {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(GROUP)
                .generationIdOrMemberEpoch(generation)
                .memberId(memberId)
                .topics(List.of(GroupFixture.topic("orders", 0, offset, "")))
                .build();
        Reply<OffsetCommitResponse> reply = new Reply<>();
        fixture.loop.call(
                () -> fixture.shard.commitOffsets(request, 0, new TransactionalProducer(producerId, (short) 0), reply));
        return GroupFixture.onlyError(reply);
    }

    private ErrorCode commit(long offset) {
        return commit(PRODUCER, -1, "", offset);
    }

    private void end(boolean committed) {
        fixture.loop.call(() -> fixture.state.endTransaction(PRODUCER, committed));
    }

    /** Fetches the offset with require_stable. */
    private OffsetFetchResponsePartitions stable() {
        OffsetFetchRequestGroup request = OffsetFetchRequestGroup.builder()
                .groupId(GROUP)
                .topics(List.of(new OffsetFetchRequestTopics("orders", List.of(0))))
                .build();
        Reply<OffsetFetchResponseGroup> reply = new Reply<>();
        fixture.loop.call(() -> fixture.shard.fetchOffsets(request, true, reply));
        return reply.get().topics().get(0).partitions().get(0);
    }

    @Test
    void version6SaysThatAMembersGroupIsMissing() {
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId("missing")
                .generationIdOrMemberEpoch(3)
                .memberId("member")
                .topics(List.of(GroupFixture.topic("orders", 0, 1, "")))
                .build();
        for (int version = 5; version <= 6; version++) {
            int asked = version;
            Reply<OffsetCommitResponse> reply = new Reply<>();
            fixture.loop.call(() ->
                    fixture.shard.commitOffsets(request, asked, new TransactionalProducer(PRODUCER, (short) 0), reply));
            assertThat(GroupFixture.onlyError(reply) == ErrorCode.GROUP_ID_NOT_FOUND)
                    .isEqualTo(version == 6);
        }
    }

    @Test
    void takeEffectWhenTheTransactionCommits() {
        fixture.commitSimply("orders", 0, 100);
        assertThat(commit(500)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.committed("orders", 0)).isEqualTo(100);
        assertThat(stable().errorCode()).isEqualTo(ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(stable().committedOffset()).isEqualTo(-1);
        end(true);
        assertThat(fixture.committed("orders", 0)).isEqualTo(500);
        assertThat(stable().committedOffset()).isEqualTo(500);
    }

    @Test
    void haveNoEffectIfTheTransactionAborts() {
        fixture.commitSimply("orders", 0, 100);
        commit(500);
        end(false);
        assertThat(fixture.committed("orders", 0)).isEqualTo(100);
        assertThat(stable().committedOffset()).isEqualTo(100);
    }

    @Test
    void doNotReplaceLaterCommits() {
        commit(500);
        fixture.commitSimply("orders", 0, 600);
        end(true);
        assertThat(fixture.committed("orders", 0)).isEqualTo(600);
    }

    @Test
    void preventTheExpiryOfTheOffsetsThatTheyMayReplace() {
        fixture.commitSimply("orders", 0, 100);
        commit(500);
        fixture.scheduler.advance(2L * RETENTION_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(100);
        end(false);
        fixture.scheduler.advance(2L * RETENTION_MS);
        assertThat(fixture.committed("orders", 0)).isEqualTo(-1);
    }

    @Test
    void areRefusedFromFormerMembersAndAcceptedFromOldProducersThatNameNone() {
        TestMember member = fixture.member("a");
        Reply<JoinGroupResponse> join = member.join();
        fixture.scheduler.advance(2 * GroupFixture.DELAY_MS);
        member.enter(join);
        assertThat(commit(PRODUCER, member.generation, member.id, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(commit(PRODUCER, member.generation + 1, member.id, 1)).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
        assertThat(commit(PRODUCER, member.generation, "unknown", 1)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(commit(1)).isEqualTo(ErrorCode.NONE);
    }
}
