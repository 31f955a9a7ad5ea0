package io.moldau.broker.pattern;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the text of an RE2 expression reveals before it is compiled. Each answer errs on the safe side. */
public final class PatternSyntax {
    private static final String LITERAL = "[^\\\\.+*?()|\\[\\]{}^$]|\\\\\\p{Punct}";
    private static final Pattern ONLY_LITERALS = Pattern.compile("(?:" + LITERAL + ")*+");

    /** A literal that is not optional (group 1), or another element whose end is easy to find. */
    private static final Pattern ELEMENT = Pattern.compile("\\G(?:(" + LITERAL + ")(?![*?{]|\\+?\\??(?:\\(\\?|\\\\Q))|"
            + LITERAL + "|[.+*?^$]|\\\\[dDsSwWbB]|\\{\\d+,?\\d*}|\\[\\^?+[^\\[\\]\\\\]+])");

    /** A counted repetition; group 1 is present if it may enclose another one. */
    private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d+),?}");

    private static final Pattern IGNORE_CASE_FLAG = Pattern.compile("\\(\\?[a-zA-Z]*i");

    /**
     * The letters U+1C80 to U+1C88, and what may stand for them: a code point by number, or a range that ends later.
     */
    private static final Pattern UNFOLDABLE =
            Pattern.compile("[\\x{1C80}-\\x{1C88}]|\\\\x\\{|-\\\\?[^\\x00-\\x{1C7F}]");

    private PatternSyntax() {}

    /** Whether the expression matches its {@link #requiredLiteral} and nothing else. */
    public static boolean isLiteral(String expression) {
        return ONLY_LITERALS.matcher(expression).matches();
    }

    /** A text that every match contains; may be empty. */
    public static String requiredLiteral(String expression) {
        if (expression.contains("|") && !isLiteral(expression)) {
            return "";
        }
        String longest = "";
        StringBuilder run = new StringBuilder();
        for (Matcher element = ELEMENT.matcher(expression); element.find(); ) {
            String literal = element.group(1);
            if (literal == null) {
                run.setLength(0);
            } else {
                run.append(literal.startsWith("\\") ? literal.substring(1) : literal);
                longest = run.length() > longest.length() ? run.toString() : longest;
            }
        }
        return longest;
    }

    /** An upper bound on the length with all counted repetitions written out, which RE2/J does without a limit. */
    static double expandedLength(String expression) {
        double enclosing = 1;
        double innermost = 1;
        for (Matcher repetition = REPETITION.matcher(expression); repetition.find(); ) {
            double count = Math.max(1, Double.parseDouble(repetition.group(2)));
            if (repetition.group(1) != null) {
                enclosing *= count;
            } else {
                innermost = Math.max(innermost, count);
            }
        }
        return expression.length() * enclosing * innermost;
    }

    /** RE2/J 1.8 loops forever when it folds the case of nine Cyrillic letters that are newer than its tables. */
    public static boolean mayFoldForever(String expression, boolean ignoreCase) {
        return (ignoreCase || IGNORE_CASE_FLAG.matcher(expression).find())
                && UNFOLDABLE.matcher(expression).find();
    }
}
