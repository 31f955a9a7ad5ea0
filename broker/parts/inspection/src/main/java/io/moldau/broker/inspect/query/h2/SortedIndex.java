package io.moldau.broker.inspect.query.h2;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.h2.command.query.AllColumnsForPlan;
import org.h2.engine.SessionLocal;
import org.h2.index.Cursor;
import org.h2.index.VirtualTableIndex;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.result.SortOrder;
import org.h2.table.Column;
import org.h2.table.IndexColumn;
import org.h2.table.TableFilter;
import org.h2.table.VirtualTable;
import org.jspecify.annotations.Nullable;

/** The rows of a table in the order of some columns; without columns, a scan. The first lookup sorts. */
final class SortedIndex extends VirtualTableIndex {
    /** What a lookup costs besides its rows, in rows. */
    private static final int LOOKUP_COST = 2;

    private final List<Row> rows;
    private final double rowsPerKey;
    private boolean isSorted;

    SortedIndex(VirtualTable table, List<Column> key, List<Row> rows) {
        super(table, table.getName() + key, IndexColumn.wrap(key.toArray(Column[]::new)));
        this.rows = new ArrayList<>(rows);
        this.isSorted = key.isEmpty();
        Set<Long> keys = new HashSet<>();
        rows.forEach(row -> keys.add(hash(row)));
        this.rowsPerKey = (double) rows.size() / Math.max(1, keys.size());
    }

    /** Only the estimate of the cost uses it, so collisions do no harm. */
    private long hash(Row row) {
        long hash = 0;
        for (int column : columnIds) {
            hash = hash * Integer.MAX_VALUE + row.getValue(column).hashCode();
        }
        return hash;
    }

    @Override
    public double getCost(
            SessionLocal session,
            int[] masks,
            TableFilter[] filters,
            int filter,
            SortOrder order,
            AllColumnsForPlan needed,
            boolean isSelect) {
        // An index wins a tie with the scan, because a lookup of an absent key reads no row.
        return rowsPerKey + (isFindUsingFullTableScan() ? 2 * LOOKUP_COST : LOOKUP_COST);
    }

    @Override
    public boolean isFindUsingFullTableScan() {
        return columnIds.length == 0;
    }

    @Override
    public Cursor find(SessionLocal session, @Nullable SearchRow first, @Nullable SearchRow last, boolean reverse) {
        if (reverse) {
            throw new IllegalStateException("the table offers no index for ORDER BY");
        }
        if (!isSorted) {
            rows.sort(this::compareRows);
            isSorted = true;
        }
        return new RangeCursor(first == null ? 0 : firstAtLeast(first), last);
    }

    private int firstAtLeast(SearchRow bound) {
        int low = 0;
        int high = rows.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareRows(rows.get(middle), bound) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private final class RangeCursor implements Cursor {
        private final @Nullable SearchRow last;
        private int position;

        RangeCursor(int first, @Nullable SearchRow last) {
            this.position = first - 1;
            this.last = last;
        }

        @Override
        public boolean next() {
            position++;
            return position < rows.size() && (last == null || compareRows(get(), last) <= 0);
        }

        @Override
        public Row get() {
            return rows.get(position);
        }

        @Override
        public SearchRow getSearchRow() {
            return get();
        }

        @Override
        public boolean previous() {
            throw new UnsupportedOperationException();
        }
    }
}
