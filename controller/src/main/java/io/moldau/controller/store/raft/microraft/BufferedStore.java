package io.moldau.controller.store.raft.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.Members;
import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.protocol.message.quorum.MembersData;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Collects what MicroRaft persists during one task. Nothing is durable when its methods return: {@link TaskRunner}
 * keeps the promise of {@link #flush}.
 */
final class BufferedStore implements RaftStore {
    private final List<StorageChange> changes = new ArrayList<>();
    /** The chunks of incomplete snapshots, by log index and number. */
    private final TreeMap<Long, Map<Integer, byte[]>> chunks = new TreeMap<>();

    private StorageChange.Vote vote;
    private long snapshotIndex;
    private boolean flushed;

    BufferedStore(RaftStorage.Stored stored) {
        this.vote = stored.vote();
        this.snapshotIndex = stored.snapshot() == null ? 0 : stored.snapshot().index();
    }

    /** What is stored, in MicroRaft's terms. */
    static RestoredRaftState restore(Member self, Members first, RaftStorage.Stored stored) {
        SnapshotEntry snapshot = stored.snapshot() == null ? null : restore(stored.snapshot());
        // Later promotions are entries, which MicroRaft replays.
        boolean votes = (snapshot == null ? first : Model.members(snapshot.getGroupMembersView()))
                .voters()
                .contains(self);
        // Only the broker id of a vote is stored. This member equals no candidate, so the term gets no further vote.
        int votedFor = stored.vote().votedFor();
        RaftEndpoint voted =
                votedFor == RaftStorage.NOBODY ? null : Model.endpoint(new Member(votedFor, Uuid.ZERO, self.address()));
        return new RestoredRaftState(
                Model.FACTORY
                        .createRaftEndpointPersistentStateBuilder()
                        .setLocalEndpoint(Model.endpoint(self))
                        .setVoting(votes)
                        .build(),
                Model.view(first),
                Model.FACTORY
                        .createRaftTermPersistentStateBuilder()
                        .setTerm(stored.vote().term())
                        .setVotedFor(voted)
                        .build(),
                snapshot,
                stored.entries().stream()
                        .map(entry -> Model.entry(entry.index(), entry.term(), Model.operation(entry)))
                        .toList());
    }

    private static SnapshotEntry restore(StorageChange.Snapshot stored) {
        RaftGroupMembersView members = Model.view(Members.of(Codec.decode(stored.members(), MembersData::read)));
        int count = stored.chunks().size();
        return Model.FACTORY
                .createSnapshotEntryBuilder()
                .setIndex(stored.index())
                .setTerm(stored.term())
                .setGroupMembersView(members)
                .setSnapshotChunks(IntStream.range(0, count)
                        .mapToObj(i -> Model.chunk(
                                stored.index(),
                                stored.term(),
                                members,
                                count,
                                i,
                                stored.chunks().get(i)))
                        .toList())
                .build();
    }

    /** Whether MicroRaft believes that something is durable which is not. */
    boolean owesFlush() {
        return flushed;
    }

    /** Takes the changes since the last call. */
    List<StorageChange> drain() {
        List<StorageChange> taken = List.copyOf(changes);
        changes.clear();
        flushed = false;
        return taken;
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {
        // Follows from the snapshot and the entries.
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
        // Durable before the engine starts.
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState term) {
        RaftEndpoint voted = term.getVotedFor();
        StorageChange.Vote next = new StorageChange.Vote(
                term.getTerm(),
                voted == null ? RaftStorage.NOBODY : Model.member(voted).id());
        if (!next.equals(vote)) {
            vote = next;
            changes.add(next);
        }
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            changes.add(new StorageChange.Entry(
                    entry.getIndex(), entry.getTerm(), Codec.encode(Model.data(entry.getOperation()))));
        }
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        if (chunk.getIndex() <= snapshotIndex) {
            return;
        }
        Map<Integer, byte[]> collected = chunks.computeIfAbsent(chunk.getIndex(), index -> new TreeMap<>());
        collected.put(chunk.getSnapshotChunkIndex(), (byte[]) chunk.getOperation());
        if (collected.size() == chunk.getSnapshotChunkCount()) {
            snapshotIndex = chunk.getIndex();
            byte[] members =
                    Codec.encode(Model.members(chunk.getGroupMembersView()).data());
            changes.add(new StorageChange.Snapshot(
                    snapshotIndex, chunk.getTerm(), members, List.copyOf(collected.values())));
            chunks.headMap(snapshotIndex, true).clear();
        }
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        changes.add(new StorageChange.Truncation(index));
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        // A stored snapshot replaces its entries.
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        chunks.remove(index);
    }

    @Override
    public void flush() {
        flushed = !changes.isEmpty();
    }
}
