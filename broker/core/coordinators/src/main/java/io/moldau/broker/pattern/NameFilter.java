package io.moldau.broker.pattern;

import com.google.re2j.Pattern;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.function.Function;

/** Selects names by a client's pattern in RE2's syntax, with bounds on the work. Not for a loop. */
public final class NameFilter {

    private static final int MAX_LENGTH = 1_000;
    private static final int MAX_INSTRUCTIONS = 2_000;

    /** Characters times instructions: some seconds in the worst case. */
    private static final long MAX_COST = 512L << 20;

    private NameFilter() {}

    /**
     * The items whose whole name matches.
     *
     * @throws ApiException INVALID_REGULAR_EXPRESSION if the pattern is malformed, or too complex for these names
     */
    public static <T> List<T> matching(String expression, List<T> items, Function<T, String> name) {
        if (expression.length() > MAX_LENGTH) {
            throw invalid("has more than " + MAX_LENGTH + " characters");
        }
        Pattern pattern;
        try {
            pattern = BoundedPatterns.compile(expression, 0, MAX_INSTRUCTIONS);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        String literal = PatternSyntax.requiredLiteral(expression);
        List<T> candidates = items.stream()
                .filter(item -> name.apply(item).contains(literal))
                .toList();
        long characters = candidates.stream()
                .mapToLong(item -> name.apply(item).length() + 1)
                .sum();
        if (characters * pattern.programSize() > MAX_COST) {
            throw invalid("is too complex for so many or so long names");
        }
        return candidates.stream()
                .filter(item -> pattern.matches(name.apply(item)))
                .toList();
    }

    private static ApiException invalid(String problem) {
        return new ApiException(ErrorCode.INVALID_REGULAR_EXPRESSION, "the pattern " + problem);
    }
}
