package io.moldau.cli.records;

import io.moldau.cli.Console;
import io.moldau.cli.Format;
import io.moldau.cli.Json;
import io.moldau.cli.records.RecordReader.Incoming;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Prints records. As text: the value's bytes and a line end, or with {@code verbose} everything about a record in
 * columns separated by tabs. As JSON: one object per line; bytes that are not UTF-8 are base64 in a field with another
 * name, and headers with the same key form a list.
 */
public record RecordPrinter(Format format, boolean verbose, Console console) {

    private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

    void print(Incoming record) {
        if (format == Format.JSON) {
            Json.print(fields(record), console.out());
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

    /** A record as JSON values. */
    public static Map<String, @Nullable Object> fields(Incoming record) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("topic", record.topic());
        fields.put("partition", record.partition());
        fields.put("offset", record.offset());
        fields.put("timestamp", record.timestampMs());
        putBytes(fields, "key", record.key());
        putBytes(fields, "value", record.value());
        fields.put("headers", headers(record.headers()));
        return fields;
    }

    private static Map<String, @Nullable Object> headers(List<Header> headers) {
        Map<String, List<@Nullable Object>> values = new LinkedHashMap<>();
        for (Header header : headers) {
            Map<String, @Nullable Object> field = new LinkedHashMap<>();
            putBytes(field, header.key(), header.value());
            field.forEach((name, value) ->
                    values.computeIfAbsent(name, key -> new ArrayList<>()).add(value));
        }
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        values.forEach((name, all) -> fields.put(name, all.size() == 1 ? all.get(0) : all));
        return fields;
    }

    private static void putBytes(Map<String, @Nullable Object> fields, String name, byte @Nullable [] bytes) {
        if (bytes == null) {
            fields.put(name, null);
            return;
        }
        try {
            fields.put(
                    name,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes))
                            .toString());
        } catch (CharacterCodingException e) {
            fields.put(name + "_base64", Base64.getEncoder().encodeToString(bytes));
        }
    }
}
