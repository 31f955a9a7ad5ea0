package io.moldau.cli.records;

import io.moldau.cli.common.Console;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.records.Header;
import io.moldau.report.records.RecordJson;
import io.moldau.report.records.RecordReader.Incoming;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Prints records. As text: the value's bytes and a line end, or with {@code verbose} everything about a record in
 * columns separated by tabs. As JSON: one {@link RecordJson} object per line.
 */
public record RecordPrinter(Format format, boolean verbose, Console console) {

    private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

    void print(Incoming record) {
        if (format == Format.JSON) {
            Json.print(RecordJson.fields(record), console.out());
            return;
        }
        PrintStream out = console.out();
        if (verbose) {
            out.print(record.topic() + "-" + record.partition() + "@" + record.offset() + "\t"
                    + Instant.ofEpochMilli(record.timestampMs()) + "\t");
            printHeaders(record);
            out.print('\t');
            printBytes(record.key());
            out.print('\t');
        }
        printBytes(record.value());
        out.write('\n');
    }

    private void printHeaders(Incoming record) {
        String separator = "";
        for (Header header : record.headers()) {
            console.out().print(separator);
            console.print((header.key() + "=").getBytes(StandardCharsets.UTF_8));
            printBytes(header.value());
            separator = ",";
        }
    }

    private void printBytes(byte @Nullable [] bytes) {
        console.print(bytes == null ? NULL : bytes);
    }
}
