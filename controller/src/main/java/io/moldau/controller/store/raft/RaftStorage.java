package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.message.quorum.StorageChange.Entry;
import io.moldau.protocol.message.quorum.StorageChange.Snapshot;
import io.moldau.protocol.message.quorum.StorageChange.Vote;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The port to what a member of the quorum must remember over a crash: its vote, its log and its last snapshot.
 *
 * <p>Every method blocks. One thread at a time calls them. Arrays are shared and must not be changed.
 */
public interface RaftStorage extends Closeable {

    /** In a {@link Vote}: no member has got it. */
    int NOBODY = -1;

    /**
     * The result of all changes so far.
     *
     * @param identity empty for a new member
     * @param entries those after the snapshot, in order
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Stored(byte[] identity, Vote vote, @Nullable Snapshot snapshot, List<Entry> entries) {}

    /**
     * Reads what is stored; all of it is durable on return. Called once, before any other method.
     *
     * @throws IOException also if a completed write is damaged: a member that forgets must not take part
     */
    Stored open() throws IOException;

    /**
     * Applies the changes in order. They are durable on return; a crash before that keeps all of them or none.
     *
     * @throws IOException if this write or an earlier one has failed: the member must stop
     * @throws IllegalArgumentException if an index does not fit the log
     */
    void write(List<? extends StorageChange> changes) throws IOException;

    /**
     * Replaces all that is stored by the result of the changes, atomically, and keeps a copy of it for the operator.
     *
     * @return the name of that copy; empty if nothing was stored
     */
    Optional<String> replace(List<? extends StorageChange> changes) throws IOException;
}
