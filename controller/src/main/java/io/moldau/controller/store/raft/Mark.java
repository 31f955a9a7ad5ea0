package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.StorageChange;

/**
 * How far the storage of a member has come. It never goes back, because a leader replaces no entry of its own term. So
 * a member that is below a mark which others remember of it runs on an older copy of its storage.
 *
 * @param term the member's current term
 * @param index of its last entry if that has this term; otherwise 0
 */
record Mark(int term, long index) {
    static final Mark NONE = new Mark(0, 0);

    static Mark of(RaftStorage.Stored stored) {
        Mark mark = NONE.after(stored.vote());
        if (stored.snapshot() != null) {
            mark = mark.after(stored.snapshot());
        }
        for (StorageChange.Entry entry : stored.entries()) {
            mark = mark.after(entry);
        }
        return mark;
    }

    Mark after(StorageChange change) {
        if (change instanceof StorageChange.Vote vote) {
            return max(new Mark(vote.term(), 0));
        } else if (change instanceof StorageChange.Entry entry && entry.term() == term) {
            return max(new Mark(term, entry.index()));
        } else if (change instanceof StorageChange.Snapshot snapshot && snapshot.term() == term) {
            return max(new Mark(term, snapshot.index()));
        }
        return this;
    }

    boolean isBelow(Mark other) {
        return term < other.term || (term == other.term && index < other.index);
    }

    Mark max(Mark other) {
        return isBelow(other) ? other : this;
    }
}
