package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.Declaration;
import io.moldau.broker.inspect.rules.datalog.Derived;
import io.moldau.broker.relations.Row;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The derived relations after a sample. Immutable.
 *
 * @param gaps what the rules could not see, each in a sentence; with any, an invariant without rows may still be
 *     violated
 */
public record RuleReport(List<Derived> relations, List<String> gaps) {
    private static final Logger LOG = LoggerFactory.getLogger(RuleReport.class);

    /** Values come from clients, and a string of the protocol is limited. */
    private static final int MAX_DESCRIPTION_LENGTH = 2_000;

    /** The report of a broker that has no results. */
    static RuleReport none(String reason) {
        return new RuleReport(List.of(), List.of(reason));
    }

    RuleReport withGap(String gap) {
        return new RuleReport(
                relations, Stream.concat(gaps.stream(), Stream.of(gap)).toList());
    }

    /** The relations that were declared with one keyword. */
    public List<Derived> declaredAs(Declaration.Purpose purpose) {
        return relations.stream()
                .filter(each -> each.declaration().purpose() == purpose)
                .toList();
    }

    /** The relation of this name, if it was evaluated. */
    public Optional<Derived> find(String name) {
        return relations.stream()
                .filter(each -> each.declaration().name().equals(name))
                .findFirst();
    }

    /** The number of rows of all invariants. */
    public int violations() {
        return declaredAs(Declaration.Purpose.INVARIANT).stream()
                .mapToInt(each -> each.rows().size())
                .sum();
    }

    /** Whether every rule has seen the whole cluster. */
    public boolean isComplete() {
        return gaps.isEmpty() && relations.stream().allMatch(each -> each.failure() == null);
    }

    /** Some rows of a relation for people, in order, each as {@code topic=orders partition=3}. */
    public static List<String> describe(Derived relation, int maxRows) {
        List<String> columns = relation.declaration().signature().columns();
        return relation.rows().stream()
                .limit(maxRows)
                .sorted()
                .map(row -> IntStream.range(0, columns.size())
                        .mapToObj(i -> columns.get(i) + "=" + row.get(i))
                        .collect(Collectors.joining(" ")))
                .map(text -> text.substring(0, Math.min(text.length(), MAX_DESCRIPTION_LENGTH)))
                .toList();
    }

    /**
     * The rows of a relation, for a query; partial if the sample has gaps.
     *
     * @throws ApiException if they are unknown
     */
    Iterable<Row> rowsOf(Declaration declaration) {
        Derived derived = find(declaration.name()).orElseThrow(() -> unavailable(String.join("; ", gaps)));
        if (derived.failure() != null) {
            throw unavailable(derived.failure());
        }
        Iterable<Row> rows = () -> derived.rows().stream().map(Conversions::row).iterator();
        return gaps.isEmpty() ? rows : new Source.Partial<>(rows, "its rules did not see everything: " + gaps.get(0));
    }

    private static ApiException unavailable(String reason) {
        return new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, reason);
    }

    /** Logs the rules that were switched off, and the violations that began or ended. */
    void logChangesSince(RuleReport before) {
        for (Derived now : relations) {
            String name = now.declaration().name();
            Derived then = before.find(name).orElseGet(() -> new Derived(now.declaration(), List.of(), null));
            if (now.failure() != null && then.failure() == null) {
                LOG.warn("the relation {} is not derived any more: {}", name, now.failure());
            } else if (now.declaration().purpose() == Declaration.Purpose.INVARIANT
                    && now.rows().isEmpty() != then.rows().isEmpty()) {
                logViolations(now);
            }
        }
    }

    private static void logViolations(Derived invariant) {
        String name = invariant.declaration().name();
        if (invariant.rows().isEmpty()) {
            LOG.info("the invariant {} shows no violation any more", name);
        } else {
            LOG.warn(
                    "the invariant {} is violated: {} (1 of {})",
                    name,
                    LogSafe.safe(describe(invariant, 1).get(0)),
                    invariant.rows().size());
        }
    }
}
