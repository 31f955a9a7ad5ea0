package io.moldau.http;

import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.Json;
import io.moldau.report.records.ScanClient;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The JSON object that starts a search. Each method throws {@link HttpException} for an argument that is wrong. */
final class SearchArguments {

    static final int MAX_RECORDS = 1_000;
    private static final int DEFAULT_RECORDS = 100;

    /** As in the brokers, which a pattern that fits no request would not reach. */
    private static final int MAX_PATTERN = 1_000;

    private static final List<String> NAMES =
            List.of("pattern", "fixed", "ignore_case", "invert", "in", "partitions", "since", "until", "limit");
    private static final Map<String, ScanOption> SWITCHES = Map.of(
            "fixed", ScanOption.FIXED_STRING, "ignore_case", ScanOption.IGNORE_CASE, "invert", ScanOption.INVERT);
    private static final Map<String, ScanOption> FIELDS =
            Map.of("key", ScanOption.IN_KEY, "value", ScanOption.IN_VALUE, "headers", ScanOption.IN_HEADERS);

    private final Map<?, ?> arguments;

    SearchArguments(String body) {
        try {
            if (!(Json.readStrictly(body) instanceof Map<?, ?> object)) {
                throw HttpException.badRequest("the body must be a JSON object, such as {\"pattern\": \"order-17\"}");
            }
            this.arguments = object;
        } catch (IOException e) {
            throw HttpException.badRequest("the body is not JSON: " + e.getMessage());
        }
        for (Object name : arguments.keySet()) {
            if (!NAMES.contains(String.valueOf(name))) {
                throw HttpException.badRequest(
                        "a search has no argument " + name + ", only " + String.join(", ", NAMES));
            }
        }
    }

    /** The pattern, the options and the times; a time without a zone is in UTC. */
    ScanRequest.Builder request(Instant now) {
        long sinceMs = timeMs("since", now);
        long untilMs = timeMs("until", now);
        if (untilMs != ScanClient.UNLIMITED && sinceMs > untilMs) {
            throw HttpException.badRequest("since is later than until");
        }
        String pattern =
                get("pattern", String.class, "text").orElseThrow(() -> wrong("pattern", "the text to search for"));
        if (pattern.length() > MAX_PATTERN) {
            throw wrong("pattern", "at most " + MAX_PATTERN + " characters long");
        }
        return ScanRequest.builder()
                .pattern(pattern)
                .options(ScanOption.encode(options()))
                .sinceMs(sinceMs)
                .untilMs(untilMs);
    }

    /** Empty for all. */
    List<Integer> partitions() {
        return list("partitions", Integer.class, "a list of numbers such as [0, 1]");
    }

    int limit() {
        String expected = "a number from 1 to " + MAX_RECORDS;
        int limit = get("limit", Integer.class, expected).orElse(DEFAULT_RECORDS);
        if (limit < 1 || limit > MAX_RECORDS) {
            throw wrong("limit", expected);
        }
        return limit;
    }

    private Set<ScanOption> options() {
        String expected = "a list of key, value and headers";
        Set<ScanOption> options = EnumSet.noneOf(ScanOption.class);
        for (String field : list("in", String.class, expected)) {
            options.add(Optional.ofNullable(FIELDS.get(field)).orElseThrow(() -> wrong("in", expected)));
        }
        if (options.isEmpty()) {
            options.add(ScanOption.IN_VALUE);
        }
        SWITCHES.forEach((name, option) -> {
            if (get(name, Boolean.class, "true or false").orElse(false)) {
                options.add(option);
            }
        });
        return options;
    }

    private long timeMs(String name, Instant now) {
        return ScanClient.timeMs(
                get(name, String.class, "text, such as 2h or 2026-11-01T10:00").orElse(null), now, ZoneOffset.UTC);
    }

    private <T> List<T> list(String name, Class<T> type, String expected) {
        List<?> items = get(name, List.class, expected).orElse(List.of());
        if (!items.stream().allMatch(type::isInstance)) {
            throw wrong(name, expected);
        }
        return items.stream().map(type::cast).toList();
    }

    private <T> Optional<T> get(String name, Class<T> type, String expected) {
        Object value = arguments.get(name);
        if (value != null && !type.isInstance(value)) {
            throw wrong(name, expected);
        }
        return Optional.ofNullable(value).map(type::cast);
    }

    private static HttpException wrong(String name, String expected) {
        return HttpException.badRequest(name + " must be " + expected);
    }
}
