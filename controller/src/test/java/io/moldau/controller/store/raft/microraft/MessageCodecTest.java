package io.moldau.controller.store.raft.microraft;

import static io.moldau.controller.store.raft.Version1.A;
import static io.moldau.controller.store.raft.Version1.B;
import static io.moldau.controller.store.raft.Version1.MEMBERS;
import static io.moldau.controller.store.raft.Version1.sample;
import static io.moldau.controller.store.raft.microraft.Model.FACTORY;
import static io.moldau.controller.store.raft.microraft.Model.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.Version1;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class MessageCodecTest {
    private static final RaftEndpoint SENDER = Model.endpoint(A);
    private static final byte[] COMMAND = {7, 8};
    private static final Object CHANGE = FACTORY.createUpdateRaftGroupMembersOpBuilder()
            .setMembers(List.of(SENDER, Model.endpoint(B)))
            .setVotingMembers(List.of(SENDER))
            .setEndpoint(Model.endpoint(B))
            .setMode(MembershipChangeMode.ADD_LEARNER)
            .build();

    static Stream<Arguments> messages() {
        return Stream.of(
                arguments(
                        "PreVote",
                        FACTORY.createPreVoteRequestBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setLastLogTerm(5)
                                .setLastLogIndex(40)
                                .build()),
                arguments(
                        "PreVoteReply",
                        FACTORY.createPreVoteResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setGranted(true)
                                .build()),
                arguments(
                        "Vote",
                        FACTORY.createVoteRequestBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setLastLogTerm(5)
                                .setLastLogIndex(40)
                                .setSticky(true)
                                .build()),
                arguments(
                        "VoteReply",
                        FACTORY.createVoteResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setGranted(true)
                                .build()),
                arguments(
                        "Append",
                        FACTORY.createAppendEntriesRequestBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setPreviousLogTerm(5)
                                .setPreviousLogIndex(40)
                                .setCommitIndex(39)
                                .setQuerySequenceNumber(50)
                                .setFlowControlSequenceNumber(51)
                                .setLogEntries(List.of(Model.entry(41, 6, COMMAND), Model.entry(42, 6, CHANGE)))
                                .build()),
                arguments(
                        "AppendSuccess",
                        FACTORY.createAppendEntriesSuccessResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setLastLogIndex(42)
                                .setQuerySequenceNumber(50)
                                .setFlowControlSequenceNumber(51)
                                .build()),
                arguments(
                        "AppendFailure",
                        FACTORY.createAppendEntriesFailureResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setExpectedNextIndex(41)
                                .setQuerySequenceNumber(50)
                                .setFlowControlSequenceNumber(51)
                                .build()),
                arguments(
                        "InstallReply",
                        FACTORY.createInstallSnapshotResponseBuilder()
                                .setGroupId(GROUP)
                                .setSender(SENDER)
                                .setTerm(6)
                                .setSnapshotIndex(40)
                                .setRequestedSnapshotChunkIndex(2)
                                .setQuerySequenceNumber(50)
                                .setFlowControlSequenceNumber(51)
                                .build()),
                arguments("Install", install(true)),
                arguments("InstallWithoutChunk", install(false)));
    }

    private static RaftMessage install(boolean withChunk) {
        return FACTORY.createInstallSnapshotRequestBuilder()
                .setGroupId(GROUP)
                .setSender(SENDER)
                .setTerm(6)
                .setSenderLeader(withChunk)
                .setQuerySequenceNumber(50)
                .setFlowControlSequenceNumber(51)
                .setSnapshotIndex(40)
                .setSnapshotTerm(5)
                .setGroupMembersView(Model.view(MEMBERS))
                .setTotalSnapshotChunkCount(3)
                .setSnapshotChunk(withChunk ? Model.chunk(40, 5, Model.view(MEMBERS), 3, 2, COMMAND) : null)
                .setSnapshottedMembers(List.of(SENDER))
                .build();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("messages")
    void aMessageHasTheReleasedBytes(String name, RaftMessage message) {
        assertThat(MessageCodec.encode(message)).isEqualTo(sample(name));
        assertThat(MessageCodec.decode(A, sample(name)))
                .usingRecursiveComparison()
                .isEqualTo(message);
        Version1.assertRefusesDamage(sample(name), bytes -> MessageCodec.decode(A, bytes));
    }

    @Test
    void aStoredEntryHasTheReleasedBytes() {
        assertThat(Codec.encode(Model.data(COMMAND))).isEqualTo(sample("storedCommand"));
        assertThat(Codec.encode(Model.data(CHANGE))).isEqualTo(sample("storedChange"));
    }
}
