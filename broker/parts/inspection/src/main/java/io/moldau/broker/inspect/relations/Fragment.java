package io.moldau.broker.inspect.relations;

import io.moldau.broker.relations.Row;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one broker has of one relation.
 *
 * @param capturedAtMs when the capture began, by that broker's wall clock; −1 if the fragment is missing
 * @param rows in no order; empty if the fragment is missing
 * @param failure why the fragment or a part of it is missing, or null
 */
public record Fragment(
        String relation,
        int broker,
        long capturedAtMs,
        List<Row> rows,
        @Nullable String failure) {
    /** A fragment that the broker did not provide. */
    public static Fragment missing(String relation, int broker, String reason) {
        return new Fragment(relation, broker, -1, List.of(), reason);
    }
}
