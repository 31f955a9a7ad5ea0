package io.moldau.broker.security.acl;

import io.moldau.broker.security.acl.AuthorizerPort.Question;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one pass through a request on which the plug-in has not decided. Keeps only those of the same kind as
 * the first: another kind may be an alternative that the answers make needless, and its denial would be audited.
 */
final class OpenQuestions {

    /** How a request uses a decision. */
    enum Use {
        /** For a resource that the client has named. */
        NAMED,
        /** To filter a listing, or before an alternative. */
        QUIET,
        /** To tell the client what it may do. */
        OPERATIONS
    }

    private final Map<AttemptedOperation, Integer> references = new LinkedHashMap<>();
    private @Nullable AttemptedOperation first;
    private Use use = Use.NAMED;

    void add(AttemptedOperation attempt, Use used) {
        if (first == null) {
            first = attempt;
            use = used;
        }
        if (used == use
                && attempt.type() == first.type()
                && (use == Use.OPERATIONS || attempt.operation() == first.operation())
                && (attempt.name() == null) == (first.name() == null)) {
            references.merge(attempt, 1, Integer::sum);
        }
    }

    boolean isEmpty() {
        return first == null;
    }

    Use use() {
        return use;
    }

    List<AttemptedOperation> attempts() {
        return List.copyOf(references.keySet());
    }

    /** Asks the plug-in, on its thread; the answers are in the order of {@link #attempts}. */
    List<Boolean> ask(AuthorizerPort authorizer, AuthorizerPort.Caller caller) {
        AttemptedOperation kind = Objects.requireNonNull(first);
        if (kind.name() == null) {
            return List.of(authorizer.authorizeAny(caller, kind.operation(), kind.type()));
        }
        List<Question> questions = new ArrayList<>(references.size());
        references.forEach((attempt, count) -> questions.add(new Question(
                attempt.operation(),
                attempt.type(),
                Objects.requireNonNull(attempt.name()),
                count,
                use != Use.OPERATIONS,
                use == Use.NAMED)));
        List<Boolean> answers = List.copyOf(authorizer.authorize(caller, questions));
        if (answers.size() != questions.size()) {
            throw new IllegalStateException(answers.size() + " answers to " + questions.size() + " questions");
        }
        return answers;
    }
}
