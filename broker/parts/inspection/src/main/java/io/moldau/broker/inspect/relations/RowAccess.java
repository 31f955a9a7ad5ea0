package io.moldau.broker.inspect.relations;

import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Which rows of one relation a client may see; {@link Source} has the rule. For one thread at a time. */
public final class RowAccess implements Predicate<Row> {
    /** The columns that name a resource, each with the permission that any relation needs on it. */
    private static final Map<String, Permission> RESOURCE_COLUMNS = Map.of(
            "topic",
            Permission.DESCRIBE_TOPIC,
            "group_id",
            Permission.DESCRIBE_GROUP,
            "transactional_id",
            Permission.DESCRIBE_TRANSACTIONAL_ID);

    private record ColumnCheck(int column, Permission permission, Map<String, Boolean> decisions) {}

    private final Access access;
    private final List<ColumnCheck> checks = new ArrayList<>();

    /** For a client that has passed {@link #requireRelation}. */
    public RowAccess(Source<?> source, Access access) {
        this.access = access;
        Relation relation = source.relation();
        RESOURCE_COLUMNS.forEach((name, describe) -> {
            int column = relation.indexOf(name);
            if (column >= 0 && access.isRestricted()) {
                Stream.concat(Stream.of(describe), source.permissions().stream())
                        .filter(needed -> needed.type() == describe.type())
                        .forEach(needed -> checks.add(new ColumnCheck(column, needed, new HashMap<>())));
            }
        });
    }

    /** Throws CLUSTER_AUTHORIZATION_FAILED if the client may not read the relation at all. */
    public static void requireRelation(Source<?> source, Access access) {
        Relation relation = source.relation();
        for (Permission needed : source.permissions()) {
            if (needed.type() == ResourceType.CLUSTER && !access.allows(needed)) {
                throw new ApiException(
                        ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                        "the relation " + relation.name() + " needs "
                                + needed.operation().title() + " on the cluster");
            }
        }
    }

    /** Whether the client may see a row, which has all columns of the relation. */
    @Override
    public boolean test(Row row) {
        for (ColumnCheck check : checks) {
            if (row.get(check.column()) instanceof String resource
                    && !check.decisions()
                            .computeIfAbsent(resource, name -> access.allowsQuietly(check.permission(), name))) {
                return false;
            }
        }
        return true;
    }
}
