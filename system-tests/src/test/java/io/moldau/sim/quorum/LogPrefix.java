package io.moldau.sim.quorum;

import io.moldau.controller.store.raft.Member;
import io.moldau.controller.store.raft.microraft.EngineBytes;
import io.moldau.protocol.message.quorum.StorageChange;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A Raft log from its very first entry on, whatever snapshots have replaced: its last entry, and the log before it. */
final class LogPrefix {
    static final LogPrefix EMPTY = new LogPrefix(null, new StorageChange.Entry(0, 0, new byte[0]), Optional.empty());

    private final @Nullable LogPrefix before;
    private final StorageChange.Entry last;
    private final Optional<List<Member>> voters;

    private LogPrefix(@Nullable LogPrefix before, StorageChange.Entry last, Optional<List<Member>> voters) {
        this.before = before;
        this.last = last;
        this.voters = voters;
    }

    LogPrefix append(StorageChange.Entry entry) {
        return new LogPrefix(this, entry, EngineBytes.voters(entry).or(() -> voters));
    }

    long index() {
        return last.index();
    }

    int term() {
        return last.term();
    }

    /** Those of the last membership change, committed or not. */
    Optional<List<Member>> voters() {
        return voters;
    }

    /** Without the entries after an index. */
    LogPrefix upTo(long index) {
        LogPrefix prefix = this;
        while (prefix.index() > index) {
            prefix = Objects.requireNonNull(prefix.before);
        }
        return prefix;
    }

    /** {@link RaftRules} keeps one object for each index and term, so equal logs are the same object. */
    boolean startsWith(LogPrefix other) {
        return upTo(other.index()) == other;
    }

    boolean consistsOf(LogPrefix prefix, StorageChange.Entry entry) {
        return before == prefix && Arrays.equals(last.data(), entry.data());
    }

    @Override
    public String toString() {
        return "entry " + index() + " of term " + term();
    }
}
