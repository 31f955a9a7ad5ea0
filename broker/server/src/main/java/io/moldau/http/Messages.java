package io.moldau.http;

import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.report.TopicFinder;
import io.moldau.report.records.RecordPage;
import io.moldau.report.records.RecordReader;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Shows records of a topic, a page at a time. A page is bounded in records, bytes and time; to follow a topic live, a
 * client asks for the page after the last one again and again.
 */
final class Messages implements Resource {

    private static final int DEFAULT_RECORDS = 50;
    private static final int MAX_RECORDS = 1_000;
    private static final Duration MAX_TIME = Duration.ofSeconds(5);

    private final Function<Visitor, RecordReader> readers;
    private final InstantSource clock;

    Messages(Function<Visitor, RecordReader> readers, InstantSource clock) {
        this.readers = readers;
        this.clock = clock;
    }

    /** The response when moldau.http.messages.enable is false. */
    static Reply refuse(Query query) {
        return Reply.error(
                HttpResponseStatus.FORBIDDEN,
                "this broker does not show the records of topics: moldau.http.messages.enable is false");
    }

    @Override
    public Reply get(Query query) {
        String topic = query.path().get(Api.PATH.size() + 1);
        List<Integer> partitions = partitions(query, topic);
        int limit = query.number("limit", 1, MAX_RECORDS, DEFAULT_RECORDS);
        try (RecordReader reader = readers.apply(query.visitor())) {
            return Reply.json(RecordPage.read(
                            reader,
                            topic,
                            partitions,
                            query.parameter("from").orElse(RecordPage.LATEST),
                            query.parameter("filter").orElse(""),
                            new RecordPage.Limits(limit, MAX_TIME),
                            clock)
                    .document());
        } catch (IllegalArgumentException e) {
            throw HttpException.badRequest("from=" + e.getMessage());
        }
    }

    private List<Integer> partitions(Query query, String topic) {
        List<Integer> all = TopicFinder.find(query.visitor().admin(), topic).partitions().stream()
                .map(PartitionDescription::partition)
                .toList();
        String wanted = query.parameter("partition").orElse("");
        if (wanted.isEmpty()) {
            return all;
        }
        if (!wanted.matches("\\d{1,9}(,\\d{1,9})*")) {
            throw HttpException.badRequest("partition=" + wanted + " is not a list of numbers such as 0,1");
        }
        List<Integer> chosen = Stream.of(wanted.split(",", -1))
                .map(Integer::valueOf)
                .distinct()
                .toList();
        if (!all.containsAll(chosen)) {
            throw HttpException.notFound(topic + " has only the partitions 0 to " + (all.size() - 1));
        }
        return chosen;
    }
}
