package io.moldau.http;

import io.moldau.report.Json;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An answer whose body is written when its connection is known.
 *
 * @param missing the ids of the brokers whose part of the answer is missing
 * @param headers besides those of every response
 */
record Reply(
        HttpResponseStatus status, String contentType, Body body, Set<Integer> missing, Map<String, String> headers) {

    private static final String JSON = "application/json; charset=utf-8";

    /** Writes the bytes of a body; once. */
    @FunctionalInterface
    interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    Reply(HttpResponseStatus status, String contentType, Body body, Set<Integer> missing) {
        this(status, contentType, body, missing, Map.of());
    }

    static Reply ok(String contentType, Body body) {
        return new Reply(HttpResponseStatus.OK, contentType, body, Set.of());
    }

    /** Plain values as JSON: maps, lists, text, numbers. */
    static Reply json(HttpResponseStatus status, Object value) {
        return new Reply(
                status,
                JSON,
                out -> {
                    PrintStream text = new PrintStream(out, false, StandardCharsets.UTF_8);
                    Json.print(value, text);
                    text.flush();
                },
                Set.of());
    }

    /** A copy of this reply that names the brokers that did not contribute to it. */
    Reply without(Set<Integer> brokers) {
        return new Reply(status, contentType, body, brokers, headers);
    }

    /** A copy of this reply with one more header. */
    Reply with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new Reply(status, contentType, body, missing, all);
    }

    static Reply json(Object value) {
        return json(HttpResponseStatus.OK, value);
    }

    static Reply error(HttpResponseStatus status, @Nullable String message) {
        return json(status, Map.of("error", message == null ? status.reasonPhrase() : message));
    }
}
