package io.moldau.sim.quorum;

import io.moldau.controller.store.raft.Member;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.Rule;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Raft's safety properties over the whole past of a quorum. Each {@link WatchedMember} reports what its engine sends,
 * stores, commits and applies.
 */
final class RaftRules {
    private record EntryId(long index, int term) {}

    private record Ballot(Member voter, int term) {}

    private final Map<Integer, Member> leaders = new HashMap<>();
    private final Map<Ballot, Member> votes = new HashMap<>();
    private final Map<EntryId, LogPrefix> entries = new HashMap<>();
    private final TreeMap<Long, ByteBuffer> applied = new TreeMap<>();
    private final Map<Long, List<ByteBuffer>> snapshots = new HashMap<>();
    private final Map<Member, LogPrefix> durable = new HashMap<>();

    /** The committed log at the end of each term that has extended it. */
    private final TreeMap<Integer, LogPrefix> committedByTerm = new TreeMap<>(Map.of(0, LogPrefix.EMPTY));

    private LogPrefix committed = LogPrefix.EMPTY;
    private @Nullable BrokenRuleError breach;

    /**
     * Throws the first breach. The other methods only note it, because the engine swallows what its callbacks throw.
     */
    void check() {
        if (breach != null) {
            throw breach;
        }
    }

    LogPrefix committed() {
        return committed;
    }

    int elections() {
        return leaders.size();
    }

    void onVote(Member voter, int term, Member candidate) {
        requireSame(votes, new Ballot(voter, term), candidate, Rule.ONE_VOTE);
    }

    void onLeads(Member leader, int term, LogPrefix log) {
        boolean isNew = !leaders.containsKey(term);
        requireSame(leaders, term, leader, Rule.ELECTION_SAFETY);
        LogPrefix earlier = committedByTerm.lowerEntry(term).getValue();
        if (isNew && !log.startsWith(earlier)) {
            note(Rule.LEADER_COMPLETENESS.broken(leader, "in term " + term + " it lacks " + earlier));
        }
    }

    /** The log after a change, in a storage whose snapshot has this index. */
    LogPrefix change(LogPrefix log, long snapshotIndex, StorageChange change) {
        if (change instanceof StorageChange.Entry entry) {
            LogPrefix next = entries.computeIfAbsent(new EntryId(entry.index(), entry.term()), id -> log.append(entry));
            if (!next.consistsOf(log, entry)) {
                note(Rule.LOG_MATCHING.broken(next, "here it follows " + log));
            }
            return next;
        }
        if (change instanceof StorageChange.Snapshot snapshot) {
            List<ByteBuffer> content = Stream.concat(Stream.of(snapshot.members()), snapshot.chunks().stream())
                    .map(ByteBuffer::wrap)
                    .toList();
            requireSame(snapshots, snapshot.index(), content, Rule.STATE_MACHINE_SAFETY);
            LogPrefix replaced = Objects.requireNonNull(entries.get(new EntryId(snapshot.index(), snapshot.term())));
            return log.startsWith(replaced) ? log : replaced;
        }
        return change instanceof StorageChange.Truncation truncation
                ? log.upTo(Math.max(truncation.fromIndex() - 1, snapshotIndex))
                : log;
    }

    void onDurable(Member member, LogPrefix log) {
        durable.put(member, log);
    }

    /** A member with these voters is the first to commit up to the end of {@code log}. */
    void onCommitted(LogPrefix log, int term, List<Member> voters) {
        if (!log.startsWith(committed)) {
            note(Rule.STATE_MACHINE_SAFETY.broken(log, "it does not follow the committed " + committed));
        }
        List<Member> holders = voters.stream()
                .filter(voter -> durable.getOrDefault(voter, LogPrefix.EMPTY).startsWith(log))
                .toList();
        if (holders.size() <= voters.size() / 2) {
            note(Rule.COMMITTED_ON_MAJORITY.broken(log, holders + " of " + voters));
        }
        committed = log;
        committedByTerm.put(term, log);
    }

    /** @param previousIndex of the member's last command; empty after a snapshot */
    void onApplied(OptionalLong previousIndex, long index, byte[] command) {
        boolean othersSkipped = !applied.containsKey(index) && applied.higherKey(index) != null;
        requireSame(applied, index, ByteBuffer.wrap(command), Rule.STATE_MACHINE_SAFETY);
        if (othersSkipped || !Objects.equals(applied.higherKey(previousIndex.orElse(index - 1)), index)) {
            note(Rule.STATE_MACHINE_SAFETY.broken(index, "one of them has skipped or repeated a command"));
        }
    }

    private <K, V> void requireSame(Map<K, V> seen, K key, V value, Rule rule) {
        V first = seen.putIfAbsent(key, value);
        if (first != null && !first.equals(value)) {
            note(rule.broken(key, first + " and " + value));
        }
    }

    private void note(BrokenRuleError error) {
        breach = breach == null ? error : breach;
    }
}
