package io.moldau.chaos.store;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Searches for an order of concurrent operations that respects real time and that a sequential model accepts (Wing and
 * Gong, Testing and Verifying Concurrent Objects). Like Lowe's version, it visits each set of operations with each
 * state once.
 */
final class Linearizability {
    /** The end of an operation without an answer: it takes effect at any time after its start, or never. */
    static final long NEVER = Long.MAX_VALUE;

    /** An operation on a model whose states are immutable values. */
    interface Operation<S> {
        long start();

        long end();

        /** Whether it has an answer with which it changes no state. */
        boolean isReadOnly();

        /** The next state; empty if the model does not give the observed answer in this one. */
        Optional<S> applyTo(S state);
    }

    /** The first operations of an order, and the state after them. */
    private record Prefix<S>(BitSet operations, int answered, S state) {}

    private Linearizability() {}

    /** Empty if the history is linearizable; otherwise describes where the longest order ends. */
    static <S> Optional<String> violation(S initial, Collection<? extends Operation<S>> history) {
        List<Operation<S>> operations = new ArrayList<>(history);
        operations.sort(Comparator.comparingLong(Operation::start));
        long answered = operations.stream()
                .filter(operation -> operation.end() != NEVER)
                .count();
        Prefix<S> longest = new Prefix<>(new BitSet(), 0, initial);
        Deque<Prefix<S>> open = new ArrayDeque<>(List.of(longest));
        Set<Prefix<S>> seen = new HashSet<>();
        while (!open.isEmpty()) {
            Prefix<S> prefix = open.pop();
            if (prefix.answered() == answered) {
                return Optional.empty();
            }
            longest = prefix.answered() > longest.answered() ? prefix : longest;
            successors(prefix, operations).stream().filter(seen::add).forEach(open::push);
        }
        return Optional.of("after %d of %d answers the state is %s, and none of these can be next: %s"
                .formatted(
                        longest.answered(),
                        answered,
                        longest.state(),
                        candidates(longest, operations).stream()
                                .map(operations::get)
                                .filter(operation -> operation.end() != NEVER)
                                .toList()));
    }

    /**
     * A read that fits now fits no better later: taking it at once spares the search all subsets of concurrent reads.
     */
    private static <S> List<Prefix<S>> successors(Prefix<S> prefix, List<Operation<S>> operations) {
        List<Prefix<S>> successors = new ArrayList<>();
        for (int next : candidates(prefix, operations)) {
            Optional<Prefix<S>> extended = extend(prefix, next, operations.get(next));
            if (extended.isPresent() && operations.get(next).isReadOnly()) {
                return List.of(extended.get());
            }
            extended.ifPresent(successors::add);
        }
        return successors;
    }

    /** The remaining operations that started before any remaining one ended, the latest first. */
    private static <S> Deque<Integer> candidates(Prefix<S> prefix, List<Operation<S>> operations) {
        Deque<Integer> candidates = new ArrayDeque<>();
        long firstEnd = NEVER;
        int next = prefix.operations().nextClearBit(0);
        while (next < operations.size() && operations.get(next).start() <= firstEnd) {
            candidates.push(next);
            firstEnd = Math.min(firstEnd, operations.get(next).end());
            next = prefix.operations().nextClearBit(next + 1);
        }
        return candidates;
    }

    /**
     * An operation without an answer and without an effect is left out, which is the same and keeps the search small.
     */
    private static <S> Optional<Prefix<S>> extend(Prefix<S> prefix, int number, Operation<S> operation) {
        boolean isAnswered = operation.end() != NEVER;
        return operation
                .applyTo(prefix.state())
                .filter(state -> isAnswered || !state.equals(prefix.state()))
                .map(state -> {
                    BitSet extended = (BitSet) prefix.operations().clone();
                    extended.set(number);
                    return new Prefix<>(extended, prefix.answered() + (isAnswered ? 1 : 0), state);
                });
    }
}
