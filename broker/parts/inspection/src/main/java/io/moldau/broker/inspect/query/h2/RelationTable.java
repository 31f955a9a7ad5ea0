package io.moldau.broker.inspect.query.h2;

import io.moldau.protocol.relations.Relation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Index;
import org.h2.index.IndexCondition;
import org.h2.result.Row;
import org.h2.result.SortOrder;
import org.h2.schema.Schema;
import org.h2.table.Column;
import org.h2.table.PlanItem;
import org.h2.table.TableFilter;
import org.h2.table.TableType;
import org.h2.table.VirtualTable;
import org.h2.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a relation as a read-only table. It offers the planner an index on whichever columns a query compares for
 * equality, because H2 joins by nested loops only, which are quadratic without an index.
 */
final class RelationTable extends VirtualTable {
    private final List<Row> rows = new ArrayList<>();
    private final Map<List<Column>, SortedIndex> indexes = new HashMap<>();

    /** The index for the conditions that the planner considers at the moment. */
    private List<Index> offered = List.of();

    private boolean isRead;

    RelationTable(Schema schema, Relation relation, List<Value[]> values) {
        super(schema, 0, relation.name());
        setColumns(relation.columns().stream()
                .map(column -> new Column(column.name(), H2Values.typeOf(column.type())))
                .toArray(Column[]::new));
        values.forEach(row -> rows.add(Row.get(row, 0, rows.size())));
    }

    /** Whether the planner has met this table in a query. */
    boolean isRead() {
        return isRead;
    }

    @Override
    public PlanItem getBestPlanItem(
            SessionLocal session,
            int @Nullable [] masks,
            TableFilter[] filters,
            int filter,
            SortOrder order,
            AllColumnsForPlan needed,
            boolean isSelect) {
        List<Column> compared = Arrays.stream(getColumns())
                .filter(column -> masks != null && (masks[column.getColumnId()] & IndexCondition.EQUALITY) != 0)
                .toList();
        offered = List.of(index(compared));
        PlanItem plan = super.getBestPlanItem(session, masks, filters, filter, order, needed, isSelect);
        offered = List.of();
        return plan;
    }

    private SortedIndex index(List<Column> key) {
        isRead = true;
        return indexes.computeIfAbsent(key, added -> new SortedIndex(this, key, rows));
    }

    @Override
    public List<Index> getIndexes() {
        return offered;
    }

    @Override
    public Index getScanIndex(SessionLocal session) {
        return index(List.of());
    }

    /** H2 checks no rights on a table without a type. */
    @Override
    public TableType getTableType() {
        return TableType.EXTERNAL_TABLE_ENGINE;
    }

    @Override
    public long getMaxDataModificationId() {
        return 0;
    }

    @Override
    public boolean isDeterministic() {
        return true;
    }

    @Override
    public boolean canGetRowCount(SessionLocal session) {
        return true;
    }

    @Override
    public long getRowCount(SessionLocal session) {
        return rows.size();
    }

    @Override
    public long getRowCountApproximation(SessionLocal session) {
        return rows.size();
    }
}
