package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin;
import io.moldau.broker.relations.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The answer to a query, and what it lacks. */
public record QueryReport(PartialResult<QueryAdmin.Answer> answer) {
    /** Runs a query; see {@link QueryAdmin#query}. */
    public static QueryReport of(Admin admin, String sql, int maxBytes) {
        return new QueryReport(Futures.await(admin.queries().query(sql, maxBytes)));
    }

    /** The rows. */
    public Listing listing() {
        Listing listing = new Listing(answer.found().columns().toArray(String[]::new));
        answer.found().rows().forEach(row -> listing.row(row.values().toArray()));
        return listing;
    }

    /** Whether the answer has all that its client may see. */
    public boolean isComplete() {
        return answer.missing().isEmpty() && !answer.found().isTruncated();
    }

    /** One line for each reason why the answer may differ from the truth. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(answer.missing().values());
        if (answer.found().isTruncated()) {
            warnings.add("the result is too large, and ends after "
                    + answer.found().rows().size() + " rows");
        }
        answer.found().filteredRelations().forEach(relation -> warnings.add("ACLs hide some rows of " + relation));
        return warnings;
    }

    /** The whole report as JSON values. Rows are arrays, so that long names of columns do not multiply. */
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("columns", answer.found().columns());
        document.put("rows", answer.found().rows().stream().map(Row::values).toList());
        document.put("complete", isComplete());
        document.put("warnings", warnings());
        return document;
    }
}
