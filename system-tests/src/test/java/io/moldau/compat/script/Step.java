package io.moldau.compat.script;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One request of a script: {@code [eventually] [MEMBER] verb [argument | key=value]... => answer}. A member's name is
 * one capital letter, a list has commas, and {@code null} is no value.
 *
 * @param line its index in the script
 * @param kafka the answer of Kafka
 * @param moldau the same, unless a line {@code moldau => answer} follows
 */
record Step(int line, String request, String kafka, String moldau) {
    private static final String EVENTUALLY = "eventually";

    /** Whether the request is repeated until it has its answer: the broker learns something in the background. */
    boolean isRepeated() {
        return request.startsWith(EVENTUALLY);
    }

    /** Empty if no member sends the request. */
    String member() {
        String first = words().findFirst().orElseThrow();
        return first.length() == 1 ? first : "";
    }

    String verb() {
        return words().skip(member().length()).findFirst().orElseThrow();
    }

    List<String> arguments() {
        return words().skip(member().length() + 1L)
                .filter(word -> !word.contains("="))
                .toList();
    }

    boolean has(String key) {
        return value(key).isPresent();
    }

    String text(String key, String otherwise) {
        return value(key).orElse(otherwise);
    }

    @Nullable
    String nullable(String key, @Nullable String otherwise) {
        String value = value(key).orElse(otherwise);
        return "null".equals(value) ? null : value;
    }

    int number(String key, int otherwise) {
        return value(key).map(Integer::parseInt).orElse(otherwise);
    }

    List<String> list(String key, String otherwise) {
        return split(text(key, otherwise));
    }

    static List<String> split(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    }

    private Optional<String> value(String key) {
        return words().filter(word -> word.startsWith(key + "="))
                .map(word -> word.substring(key.length() + 1).replace("<blank>", " "))
                .findFirst();
    }

    private Stream<String> words() {
        return Stream.of(request.split(" +", -1)).skip(isRepeated() ? 1 : 0);
    }
}
