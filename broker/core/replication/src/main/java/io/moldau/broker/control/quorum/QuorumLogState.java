package io.moldau.broker.control.quorum;

import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.controller.store.raft.RaftStorage.Stored;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.message.quorum.StorageChange.Entry;
import io.moldau.protocol.message.quorum.StorageChange.Identity;
import io.moldau.protocol.message.quorum.StorageChange.Snapshot;
import io.moldau.protocol.message.quorum.StorageChange.Truncation;
import io.moldau.protocol.message.quorum.StorageChange.Vote;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of the changes in a {@link QuorumLog}. Snapshots bound it. */
final class QuorumLogState {
    private Identity identity = new Identity(new byte[0]);
    private Vote vote = new Vote(0, RaftStorage.NOBODY);
    private @Nullable Snapshot snapshot;

    /** The entries after the snapshot, without a gap. */
    private final List<Entry> entries = new ArrayList<>();

    void apply(StorageChange change) {
        if (change instanceof Identity next) {
            identity = next;
        } else if (change instanceof Vote next) {
            vote = next;
        } else if (change instanceof Entry entry) {
            append(entry);
        } else if (change instanceof Truncation truncation) {
            entries.subList(countBelow(Math.max(truncation.fromIndex(), firstIndex())), entries.size())
                    .clear();
        } else {
            install((Snapshot) change);
        }
    }

    Stored stored() {
        return new Stored(identity.data(), vote, snapshot, List.copyOf(entries));
    }

    /** The fewest changes that lead to this state. */
    List<StorageChange> asChanges() {
        List<StorageChange> changes = new ArrayList<>(List.of(identity, vote));
        if (snapshot != null) {
            changes.add(snapshot);
        }
        changes.addAll(entries);
        return changes;
    }

    private void append(Entry entry) {
        long nextIndex = firstIndex() + entries.size();
        if (entry.index() != nextIndex) {
            throw new IllegalArgumentException("the next entry has index " + nextIndex + ", not " + entry.index());
        }
        entries.add(entry);
    }

    private void install(Snapshot next) {
        int last = countBelow(next.index());
        boolean matches = last < entries.size() && entries.get(last).term() == next.term();
        entries.subList(0, matches ? last + 1 : entries.size()).clear();
        snapshot = next;
    }

    private int countBelow(long index) {
        if (index < firstIndex()) {
            throw new IllegalArgumentException("index " + index + " is below the first of the log, " + firstIndex());
        }
        return (int) Math.min(index - firstIndex(), entries.size());
    }

    private long firstIndex() {
        return snapshot == null ? 1 : snapshot.index() + 1;
    }
}
