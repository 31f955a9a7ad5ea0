package io.moldau.broker.inspect.rules.datalog;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Lets H2 derive the relations of random programs. */
final class SqlOracle implements AutoCloseable {
    private final Connection database =
            DriverManager.getConnection("jdbc:h2:mem:;QUERY_CACHE_SIZE=200;OPTIMIZE_REUSE_RESULTS=0");

    /** The rows in each table that exists. */
    private final Map<String, List<Tuple>> stored = new HashMap<>();

    SqlOracle() throws SQLException {}

    /** The rows of each derived relation, in order. */
    Map<String, List<Tuple>> derive(RandomProgram program, Map<String, List<Tuple>> inputs) throws SQLException {
        List<Signature> derived = program.relations().stream()
                .filter(each -> !RandomProgram.INPUTS.contains(each))
                .toList();
        String text = program.sql().toString();
        for (Signature input : program.inputsWithPrevious()) {
            if (text.contains(" " + input.name() + " ")) {
                fill(input, inputs.getOrDefault(input.name(), List.of()));
            }
        }
        for (Signature relation : derived) {
            fill(relation, List.of());
        }
        for (RandomProgram.Inserts stratum : program.sql()) {
            int inserted;
            do {
                inserted = 0;
                for (String statement : stratum.statements()) {
                    inserted += update(statement, List.of());
                }
            } while (stratum.repeats() && inserted > 0);
        }
        Map<String, List<Tuple>> rows = new TreeMap<>();
        for (Signature relation : derived) {
            rows.put(relation.name(), read(relation));
        }
        stored.putAll(rows);
        return rows;
    }

    private void fill(Signature table, List<Tuple> rows) throws SQLException {
        List<Tuple> before = stored.put(table.name(), List.copyOf(rows));
        if (rows.equals(before)) {
            return;
        }
        update(
                before == null
                        ? "create table %s(%s bigint)"
                                .formatted(table.name(), String.join(" bigint, ", table.columns()))
                        : "delete from " + table.name(),
                List.of());
        String insert = "insert into %s values (?%s)"
                .formatted(table.name(), ", ?".repeat(table.columns().size() - 1));
        for (Tuple row : rows) {
            update(insert, row.values());
        }
    }

    private int update(String sql, List<?> parameters) throws SQLException {
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            return statement.executeUpdate();
        }
    }

    private List<Tuple> read(Signature table) throws SQLException {
        List<Tuple> rows = new ArrayList<>();
        try (PreparedStatement statement = database.prepareStatement("select * from " + table.name());
                ResultSet result = statement.executeQuery()) {
            while (result.next()) {
                Object[] values = new Object[table.columns().size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] = result.getObject(i + 1);
                }
                rows.add(Tuple.of(values));
            }
        }
        Collections.sort(rows);
        return rows;
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
