package io.moldau.report.records;

import io.moldau.report.records.RecordReader.Incoming;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of records. Bytes that are not UTF-8 are base64 in a field with another name, and headers with the same
 * key form a list.
 */
public final class RecordJson {

    private RecordJson() {}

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
