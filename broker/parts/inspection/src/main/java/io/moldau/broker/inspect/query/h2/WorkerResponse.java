package io.moldau.broker.inspect.query.h2;

import io.moldau.broker.inspect.query.QueryResult;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What the query worker writes to the broker.
 *
 * @param error what is wrong with the query; empty if nothing is
 * @param result for a request that resolves, the names of the relations as the columns
 */
record WorkerResponse(String error, QueryResult result) {
    /** A query chooses the names of its columns, and a message may quote a value of any length. */
    private static final int MAX_TEXT_CHARS = 1_000;

    static WorkerResponse ofNames(List<String> names) {
        return new WorkerResponse("", new QueryResult(names, new byte[0], false));
    }

    static WorkerResponse ofError(String message) {
        return new WorkerResponse(
                message.isEmpty() ? "the query signals an error without a message" : message,
                ofNames(List.of()).result());
    }

    void write(DataOutputStream out) throws IOException {
        out.writeUTF(shortened(error));
        out.writeInt(result.columns().size());
        for (String column : result.columns()) {
            out.writeUTF(shortened(column));
        }
        out.writeInt(result.rows().length);
        out.write(result.rows());
        out.writeBoolean(result.isTruncated());
        out.flush();
    }

    private static String shortened(String text) {
        return text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS) + "...";
    }

    static WorkerResponse read(DataInputStream in) throws IOException {
        String error = in.readUTF();
        List<String> columns = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            columns.add(in.readUTF());
        }
        return new WorkerResponse(error, new QueryResult(columns, in.readNBytes(in.readInt()), in.readBoolean()));
    }
}
