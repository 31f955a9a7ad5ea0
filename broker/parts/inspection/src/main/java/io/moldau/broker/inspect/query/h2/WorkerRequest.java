package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.relations.Column;
import io.moldau.protocol.relations.ColumnType;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.RowCodec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What the broker writes to the query worker.
 *
 * @param isResolving whether it asks only for the names of the relations that the query reads
 */
record WorkerRequest(String sql, boolean isResolving, Map<Relation, List<Row>> tables, int maxRows, int maxBytes) {
    /** The longest query; {@link DataOutputStream#writeUTF} can write any text of this length. */
    static final int MAX_SQL_CHARS = 20_000;

    /** The broker encodes this many rows at a time, so that it never holds a second copy of a relation. */
    private static final int CHUNK_ROWS = 4_096;

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(sql);
        out.writeBoolean(isResolving);
        out.writeInt(tables.size());
        for (Map.Entry<Relation, List<Row>> table : tables.entrySet()) {
            writeRelation(table.getKey(), out);
            writeRows(table.getValue(), out);
        }
        out.writeInt(maxRows);
        out.writeInt(maxBytes);
        out.flush();
    }

    static WorkerRequest read(DataInputStream in) throws IOException {
        String sql = in.readUTF();
        boolean isResolving = in.readBoolean();
        Map<Relation, List<Row>> tables = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            tables.put(readRelation(in), readRows(in));
        }
        return new WorkerRequest(sql, isResolving, tables, in.readInt(), in.readInt());
    }

    private static void writeRelation(Relation relation, DataOutputStream out) throws IOException {
        out.writeUTF(relation.name());
        out.writeInt(relation.columns().size());
        for (Column column : relation.columns()) {
            out.writeUTF(column.name());
            out.writeUTF(column.type().name());
        }
    }

    private static Relation readRelation(DataInputStream in) throws IOException {
        String name = in.readUTF();
        List<Column> columns = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            columns.add(new Column(in.readUTF(), ColumnType.valueOf(in.readUTF()), ""));
        }
        return new Relation(name, "", columns);
    }

    private static void writeRows(List<Row> rows, DataOutputStream out) throws IOException {
        out.writeInt(rows.size());
        for (int from = 0; from < rows.size(); from += CHUNK_ROWS) {
            byte[] chunk = RowCodec.encode(rows.subList(from, Math.min(rows.size(), from + CHUNK_ROWS)));
            out.writeInt(chunk.length);
            out.write(chunk);
        }
    }

    private static List<Row> readRows(DataInputStream in) throws IOException {
        int count = in.readInt();
        List<Row> rows = new ArrayList<>(count);
        while (rows.size() < count) {
            rows.addAll(RowCodec.decode(in.readNBytes(in.readInt())));
        }
        return rows;
    }
}
