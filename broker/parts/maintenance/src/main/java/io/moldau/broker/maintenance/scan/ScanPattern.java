package io.moldau.broker.maintenance.scan;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.moldau.broker.pattern.BoundedPatterns;
import io.moldau.broker.pattern.PatternSyntax;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.FieldPredicate;
import io.moldau.protocol.record.ScanOption;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A client's pattern, with bounds on what it costs. RE2/J matches in time linear in the input, but it is slow and
 * allocates, so it sees only the fields that contain the pattern's literal part, and none if the pattern is a literal.
 * For one job thread.
 */
final class ScanPattern implements FieldPredicate {
    static final int MAX_LENGTH = 1_000;

    private static final int MAX_INSTRUCTIONS = 2_000;

    /** A step cannot end within a record: this limits it to a few seconds in the worst case. */
    private static final long MAX_COST = 256L << 20;

    private final LiteralSearch literal;

    /** Null if the literal decides alone. */
    private final @Nullable Matcher matcher;

    private long cost;

    /** @throws ApiException INVALID_REQUEST if the pattern is malformed or too large */
    ScanPattern(String pattern, short options) {
        checkLength(pattern);
        boolean ignoreCase = ScanOption.IGNORE_CASE.isIn(options);
        String expression = ScanOption.FIXED_STRING.isIn(options) ? Pattern.quote(pattern) : pattern;
        String required = PatternSyntax.requiredLiteral(expression);
        byte[] bytes = required.getBytes(StandardCharsets.UTF_8);
        boolean comparable = !ignoreCase || bytes.length == required.length();
        boolean decides = comparable && bytes.length <= LiteralSearch.MAX_BYTES && PatternSyntax.isLiteral(expression);
        this.literal = new LiteralSearch(comparable ? bytes : new byte[0], ignoreCase);
        this.matcher = decides ? null : compile(expression, ignoreCase).matcher("");
    }

    /** The only check that is cheap enough for a loop. */
    static void checkLength(@Nullable String pattern) {
        if (pattern != null && pattern.length() > MAX_LENGTH) {
            throw invalid("has more than " + MAX_LENGTH + " characters");
        }
    }

    private static Pattern compile(String expression, boolean ignoreCase) {
        try {
            return BoundedPatterns.compile(
                    expression, Pattern.DOTALL | (ignoreCase ? Pattern.CASE_INSENSITIVE : 0), MAX_INSTRUCTIONS);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static ApiException invalid(String problem) {
        return new ApiException(ErrorCode.INVALID_REQUEST, "the pattern " + problem);
    }

    @Override
    public boolean test(byte[] bytes, int from, int length) {
        if (!literal.test(bytes, from, length)) {
            return false;
        }
        if (matcher == null) {
            return true;
        }
        long fieldCost = (length + 1L) * matcher.pattern().programSize();
        cost += fieldCost;
        if (cost > MAX_COST) {
            throw invalid("is too complex for a record as large as one in this topic");
        }
        return matcher.reset(new String(bytes, from, length, StandardCharsets.UTF_8))
                .find();
    }

    /** An upper bound on the instructions that RE2/J has run so far. */
    long cost() {
        return cost;
    }
}
