package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupRequest.SyncGroupRequestAssignment;
import io.moldau.protocol.message.SyncGroupResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A consumer that takes the next step of the group protocol each time it runs. */
final class RandomConsumer {

    private final GroupFixture fixture;
    private final ClientHistory history;
    private final String name;
    private final @Nullable String instanceId;

    private TestMember member;
    private @Nullable Reply<JoinGroupResponse> join;
    private @Nullable Reply<SyncGroupResponse> sync;
    private List<JoinGroupResponseMember> toAssign = List.of();
    private boolean joined;
    private boolean stable;

    private record Commit(int partition, long offset, Reply<OffsetCommitResponse> reply) {}

    private final List<Commit> commits = new ArrayList<>();

    RandomConsumer(GroupFixture fixture, ClientHistory history, String name, @Nullable String instanceId) {
        this.fixture = fixture;
        this.history = history;
        this.name = name;
        this.instanceId = instanceId;
        this.member = new TestMember(fixture, name, instanceId);
    }

    boolean isStable() {
        return stable;
    }

    int generation() {
        return member.generation;
    }

    /** Loses its state, and ignores the responses to its requests. */
    void crash() {
        member = new TestMember(fixture, name, instanceId);
        join = null;
        sync = null;
        joined = false;
        stable = false;
        commits.clear();
    }

    void leave() {
        if (stable) {
            member.leave();
            crash();
        }
    }

    void step(boolean commits) {
        receiveCommits();
        if (stable) {
            heartbeat(commits);
        } else if (joined) {
            syncOrReceive();
        } else {
            joinOrReceive();
        }
    }

    private void joinOrReceive() {
        if (join == null) {
            join = history.await(member.send());
        } else if (join.isReceived()) {
            ErrorCode error = TestMember.error(join);
            if (error == ErrorCode.NONE) {
                toAssign = member.enter(join).members();
                joined = true;
            } else if (error == ErrorCode.MEMBER_ID_REQUIRED) {
                member.id = join.get().memberId();
            } else if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_INSTANCE_ID) {
                member.id = "";
            }
            join = null;
        }
    }

    private void syncOrReceive() {
        if (sync == null) {
            sync = history.await(new Reply<>());
            SyncGroupRequest request = SyncGroupRequest.builder()
                    .groupId(GroupFixture.GROUP)
                    .generationId(member.generation)
                    .memberId(member.id)
                    .groupInstanceId(instanceId)
                    .protocolType("consumer")
                    .protocolName("range")
                    .assignments(member.leads() ? assignments() : List.of())
                    .build();
            Reply<SyncGroupResponse> reply = sync;
            fixture.loop.call(
                    () -> fixture.shard.classic().sync(request, new GroupCaller(name, "/127.0.0.1", 5), reply));
        } else if (sync.isReceived()) {
            if (sync.get().errorCode() == ErrorCode.NONE.code()) {
                stable = true;
                ByteBuffer share = ByteBuffer.wrap(sync.get().assignment());
                while (share.hasRemaining()) {
                    history.claim(member.generation, share.get(), owner());
                }
            } else {
                rejoin(ErrorCode.of(sync.get().errorCode()));
            }
            sync = null;
        }
    }

    private String owner() {
        return instanceId == null ? member.id : instanceId;
    }

    private List<SyncGroupRequestAssignment> assignments() {
        List<SyncGroupRequestAssignment> assignments = new ArrayList<>();
        for (int i = 0; i < toAssign.size(); i++) {
            ByteBuffer share = ByteBuffer.allocate(ClientHistory.PARTITIONS);
            for (int partition = i; partition < ClientHistory.PARTITIONS; partition += toAssign.size()) {
                share.put((byte) partition);
            }
            byte[] bytes = new byte[share.position()];
            share.flip().get(bytes);
            assignments.add(new SyncGroupRequestAssignment(toAssign.get(i).memberId(), bytes));
        }
        return assignments;
    }

    private void heartbeat(boolean commit) {
        ErrorCode error = member.heartbeat();
        if (error != ErrorCode.NONE) {
            rejoin(error);
        } else if (commit) {
            long offset = history.nextOffset();
            int partition = (int) (offset % ClientHistory.PARTITIONS);
            commits.add(new Commit(
                    partition,
                    offset,
                    history.await(fixture.commit(member.commitRequest("orders", partition, offset)))));
        }
    }

    private void receiveCommits() {
        commits.removeIf(commit -> {
            boolean received = commit.reply().isReceived();
            if (received && GroupFixture.onlyError(commit.reply()) == ErrorCode.NONE) {
                history.acknowledge(commit.partition(), commit.offset());
            }
            return received;
        });
    }

    private void rejoin(ErrorCode error) {
        joined = false;
        stable = false;
        if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_INSTANCE_ID) {
            member.id = "";
        }
    }
}
