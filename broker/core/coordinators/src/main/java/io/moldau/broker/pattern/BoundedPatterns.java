package io.moldau.broker.pattern;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

/** Compiles a client's expression, unless RE2/J could take too long or too much memory for it. Stateless. */
public final class BoundedPatterns {
    private static final int MAX_EXPANDED_LENGTH = 200_000;

    /** RE2/J recurses into nested groups. */
    private static final int MAX_GROUPS = 500;

    private BoundedPatterns() {}

    /**
     * Compiles an expression of at most a few thousand characters.
     *
     * @param flags those of {@link Pattern}
     * @param maxInstructions bounds the work for each character that the pattern is matched against
     * @throws IllegalArgumentException if it is malformed or too complex; the message continues "the pattern"
     */
    public static Pattern compile(String expression, int flags, int maxInstructions) {
        if (PatternSyntax.expandedLength(expression) > MAX_EXPANDED_LENGTH) {
            throw new IllegalArgumentException("is too complex: use smaller counts in its repetitions");
        }
        if (expression.chars().filter(each -> each == '(').count() > MAX_GROUPS) {
            throw new IllegalArgumentException("is too complex: it has more than " + MAX_GROUPS + " parentheses");
        }
        if (PatternSyntax.mayFoldForever(expression, (flags & Pattern.CASE_INSENSITIVE) != 0)) {
            throw new IllegalArgumentException(
                    "cannot ignore case, as it has \\x{...}, or a letter or a range that reaches U+1C80");
        }
        try {
            Pattern compiled = Pattern.compile(expression, flags);
            if (compiled.programSize() > maxInstructions) {
                throw new IllegalArgumentException(
                        "is too complex: it needs more than " + maxInstructions + " instructions");
            }
            return compiled;
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "is not in RE2's syntax: " + e.getDescription() + ": " + e.getPattern(), e);
        }
    }
}
