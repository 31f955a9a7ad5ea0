package io.moldau.consumer.group;

import java.util.List;
import java.util.regex.Pattern;

/** Decides whether a coordinator, which reads patterns as RE2, selects the same topics with a pattern as Java does. */
final class BrokerPatterns {

    /** A coordinator matches these like any other topic. */
    private static final List<String> INTERNAL_TOPICS =
            List.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    /** A longer pattern stays in the client, which also bounds the stack that the check below needs. */
    private static final int MAX_LENGTH = 500;

    private static final String ESCAPE = "\\\\[-.dDwW]";
    private static final String CLASS = "\\[\\^?(?:[-\\w.]|" + ESCAPE + ")++]";
    private static final String ATOM = "(?:[-\\w.)]|" + ESCAPE + "|" + CLASS + ")";
    private static final String REPEAT = "(?:[*+?]|\\{\\d{1,2}(?:,\\d{0,2})?})\\??";

    /** What both dialects read alike. Others differ silently, as {@code [a-z&&[^x]]} does. */
    private static final Pattern COMMON = Pattern.compile("(?:\\((?:\\?:)?|[|^$]|" + ATOM + "(?:" + REPEAT + ")?)++");

    private BrokerPatterns() {}

    static boolean meansTheSame(Pattern pattern, boolean excludeInternal) {
        return pattern.flags() == 0
                && pattern.pattern().length() <= MAX_LENGTH
                && COMMON.matcher(pattern.pattern()).matches()
                && !(excludeInternal && INTERNAL_TOPICS.stream().anyMatch(pattern.asMatchPredicate()));
    }
}
