package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.inspect.query.QueryResult;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.inspect.relations.RowBudget;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.RowCodec;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.h2.command.Command;
import org.h2.command.CommandContainer;
import org.h2.command.CommandInterface;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.jdbc.JdbcResultSet;
import org.h2.message.DbException;
import org.h2.schema.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A database in memory for one query, which runs as a user with no right but SELECT. Nothing of it outlives the query,
 * so no client finds the rows of another. It limits neither time nor memory. For one thread.
 */
final class H2Database implements AutoCloseable {
    /** The most heap that a decoded result may take. */
    private static final int MAX_RESULT_HEAP_BYTES = 32 << 20;

    /** The largest encoded result, which the broker holds until its client has read it. */
    static final int MAX_RESULT_BYTES = 4 << 20;

    /** The names of the columns do not count as part of the size of a result. */
    private static final int MAX_COLUMNS = 1_000;

    private static final String SETTINGS = ";DATABASE_TO_LOWER=TRUE;DB_CLOSE_ON_EXIT=FALSE";
    private static final String READER = "reader";
    private static final AtomicLong DATABASES = new AtomicLong();

    private final JdbcConnection owner;
    private final JdbcConnection reader;
    private final SessionLocal session;
    private final List<RelationTable> tables = new ArrayList<>();

    H2Database(Map<Relation, List<Row>> relations) throws SQLException {
        String url = "jdbc:h2:mem:cluster" + DATABASES.incrementAndGet() + SETTINGS;
        this.owner = new JdbcConnection(url, null, "owner", "", false);
        try (Statement setup = owner.createStatement()) {
            setup.execute("create user " + READER + " password ''; grant select on schema public to " + READER);
        }
        this.reader = new JdbcConnection(url + ";NON_KEYWORDS=KEY,VALUE;TIME ZONE=UTC", null, READER, "", true);
        this.session = (SessionLocal) reader.getSession();
        Schema schema = session.getDatabase().getMainSchema();
        relations.forEach((relation, rows) -> tables.add(new RelationTable(
                schema,
                relation,
                rows.stream().map(row -> H2Values.toH2(row, relation, session)).toList())));
        tables.forEach(schema::add);
    }

    /** The names of the relations that a query reads. */
    List<String> resolve(String sql) throws SQLException {
        requireQuery(sql);
        return tables.stream()
                .filter(RelationTable::isRead)
                .map(RelationTable::getName)
                .toList();
    }

    private void requireQuery(String sql) throws SQLException {
        try (Command command = session.prepareLocal(sql)) {
            if (!(command instanceof CommandContainer) || command.getCommandType() != CommandInterface.SELECT) {
                throw new SQLException("a query is one SELECT statement");
            }
        } catch (DbException e) {
            throw e.getSQLException();
        }
    }

    /** Evaluates a query; see {@link SqlEngine#evaluate}. */
    QueryResult evaluate(String sql, int maxRows, int maxBytes) throws SQLException {
        requireQuery(sql);
        try (Statement statement = reader.createStatement()) {
            statement.setEscapeProcessing(false);
            statement.setLargeMaxRows(maxRows + 1L);
            JdbcResultSet result = (JdbcResultSet) statement.executeQuery(sql);
            List<String> columns = names(result.getMetaData());
            RowBudget budget = new RowBudget(Math.min(maxBytes, MAX_RESULT_HEAP_BYTES));
            List<Row> rows = new ArrayList<>();
            while (result.next()) {
                @Nullable Object[] values = new Object[columns.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = H2Values.fromH2(result.getInternal(i + 1), session);
                }
                Row row = Row.of(values);
                if (rows.size() == maxRows || !budget.charge(row)) {
                    return encode(columns, rows, true);
                }
                rows.add(row);
            }
            return encode(columns, rows, false);
        } catch (DbException e) {
            throw e.getSQLException();
        }
    }

    private static QueryResult encode(List<String> columns, List<Row> rows, boolean isTruncated) {
        byte[] bytes = RowCodec.encode(rows);
        return bytes.length <= MAX_RESULT_BYTES
                ? new QueryResult(columns, bytes, isTruncated)
                : encode(columns, rows.subList(0, rows.size() / 2), true);
    }

    /** A name that repeats gets a number, because a JSON object would keep only one of the values. */
    private static List<String> names(ResultSetMetaData columns) throws SQLException {
        if (columns.getColumnCount() > MAX_COLUMNS) {
            throw new SQLException("a result has at most " + MAX_COLUMNS + " columns");
        }
        Set<String> names = new LinkedHashSet<>();
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            // H2 names a subquery by its text, on several lines.
            String label = columns.getColumnLabel(i).replaceAll("\n *", " ");
            String name = label;
            for (int number = 2; !names.add(name); number++) {
                name = label + "_" + number;
            }
        }
        return List.copyOf(names);
    }

    @Override
    public void close() throws SQLException {
        reader.close();
        owner.close();
    }
}
