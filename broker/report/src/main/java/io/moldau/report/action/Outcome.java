package io.moldau.report.action;

import io.moldau.report.Listing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an action has done, or would do.
 *
 * @param summary one sentence
 * @param notes warnings, a line each
 * @param rest completes an action that {@link Action#isLasting lasts}, which may take hours; null if nothing is left
 */
public record Outcome(
        String summary,
        Listing changes,
        List<String> notes,
        @Nullable Runnable rest) {

    /** An outcome that leaves nothing to do. */
    public Outcome(String summary, Listing changes, List<String> notes) {
        this(summary, changes, notes, null);
    }

    static String partitions(int count) {
        return count == 1 ? "1 partition" : count + " partitions";
    }
}
