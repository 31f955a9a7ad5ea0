package io.moldau.compat.script;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The text of answers, without what brokers may choose. */
final class Answers {
    private Answers() {}

    static String error(short code) {
        return ErrorCode.of(code).name();
    }

    /** Of the message, only that there is one; Kafka has none for a missing permission. */
    static String error(short code, @Nullable String message) {
        String name = error(code);
        boolean isEnough = name.endsWith("AUTHORIZATION_FAILED") || (message != null && !message.isEmpty());
        return isEnough ? name : name + " without a message";
    }

    /** How many of each topic. */
    static String counts(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .collect(Collectors.groupingBy(TopicPartition::topic, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(topic -> topic.getKey() + "*" + topic.getValue())
                .collect(Collectors.joining(" ", "[", "]"));
    }

    /** The distinct codes of a response. */
    static String errors(ApiMessage response) {
        Set<String> names = new TreeSet<>();
        response.errorCodes(code -> names.add(error((short) code)));
        return String.join(" ", names);
    }

    static String field(String name, @Nullable Object value) {
        return value == null ? "" : " " + name + "=" + value;
    }

    /** Makes an element of a request for each topic. */
    static <T> List<T> byTopic(Collection<TopicPartition> partitions, BiFunction<String, List<Integer>, T> element) {
        Map<String, List<Integer>> numbers = new TreeMap<>();
        partitions.forEach(each -> numbers.computeIfAbsent(each.topic(), topic -> new ArrayList<>())
                .add(each.partition()));
        return numbers.entrySet().stream()
                .map(topic -> element.apply(topic.getKey(), topic.getValue()))
                .toList();
    }
}
