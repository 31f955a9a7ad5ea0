package io.moldau.cli.kafka;

import io.moldau.report.Json;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The events that Kafka's verifiable clients print: one JSON object per line, flushed at once. Any thread. */
record EventLog(PrintStream out) {

    /** @param fields alternating names and values */
    void print(String event, @Nullable Object... fields) {
        Map<String, @Nullable Object> line = new LinkedHashMap<>();
        line.put("timestamp", System.currentTimeMillis());
        line.put("name", event);
        for (int i = 0; i < fields.length; i += 2) {
            line.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        out.println(Json.text(line));
        out.flush();
    }
}
