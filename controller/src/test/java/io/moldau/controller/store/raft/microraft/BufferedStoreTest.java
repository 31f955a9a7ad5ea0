package io.moldau.controller.store.raft.microraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.HostPort;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that forgets its vote in a restart may vote twice in one term (Raft, Figure 2). */
class BufferedStoreTest {
    private static final Member CANDIDATE = new Member(2, new Uuid(0, 2), new HostPort("b2", 9092));

    private final BufferedStore store = new BufferedStore(
            new RaftStorage.Stored(new byte[0], new StorageChange.Vote(4, RaftStorage.NOBODY), null, List.of()));

    private void voteIn(int term) {
        store.persistAndFlushTerm(Model.FACTORY
                .createRaftTermPersistentStateBuilder()
                .setTerm(term)
                .setVotedFor(Model.endpoint(CANDIDATE))
                .build());
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aVoteIsStoredOnceInTheStoredTermOrALaterOne(int term) {
        voteIn(term);
        assertThat(store.owesFlush()).isTrue();
        assertThat(store.drain()).containsExactly(new StorageChange.Vote(term, CANDIDATE.id()));

        voteIn(term);
        assertThat(store.owesFlush()).isFalse();
    }
}
