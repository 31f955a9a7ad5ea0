package io.moldau.report;

import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import java.util.List;

/** Relations with their columns. */
public final class SchemaReport {
    private SchemaReport() {}

    /** One row for each column. */
    public static Listing columns(DescribedRelation relation) {
        Listing listing = new Listing("column", "type", "meaning");
        relation.columns().forEach(column -> listing.row(column.name(), column.type(), column.meaning()));
        return listing;
    }

    /** One row for each relation, with its columns inside; for JSON. */
    public static Listing list(List<DescribedRelation> relations) {
        Listing listing = new Listing("relation", "meaning", "columns");
        relations.forEach(relation -> listing.row(
                relation.name(), relation.meaning(), columns(relation).maps()));
        return listing;
    }
}
