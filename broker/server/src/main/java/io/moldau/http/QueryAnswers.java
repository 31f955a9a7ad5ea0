package io.moldau.http;

import io.moldau.report.Listing;
import io.moldau.report.QueryReport;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The answer to an SQL query, in the formats of {@code moldau query}. */
final class QueryAnswers {

    private QueryAnswers() {}

    /**
     * The writer of a format.
     *
     * @throws HttpException if there is no such format
     */
    static Function<QueryReport, Reply> in(String format) {
        return switch (format) {
            case "json" -> report -> Reply.json(report.document());
            case "csv" -> report -> csv(report, Listing::spreadsheetCsv);
            case "csv-raw" -> report -> csv(report, Listing::csv);
            default -> throw HttpException.badRequest("format=" + format + " is not json, csv or csv-raw");
        };
    }

    /** CSV has no place for a warning, and a file that is cut would pass for the whole. */
    private static Reply csv(QueryReport report, Function<Listing, Stream<String>> lines) {
        if (report.answer().found().isTruncated()) {
            throw HttpException.badRequest("the result has more than the "
                    + report.answer().found().rows().size() + " rows that fit: narrow it with WHERE or LIMIT");
        }
        String text = lines.apply(report.listing()).collect(Collectors.joining("\n", "", "\n"));
        return Reply.ok("text/csv; charset=utf-8", out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }
}
