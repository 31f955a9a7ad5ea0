package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.PartitionChoice;
import io.moldau.report.records.TopicSearch;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Searches of whole topics. A search has neither a thread nor a client: each request for its progress carries it on as
 * the visitor who asks, so the brokers check the ACLs each time, and end a scan that no visitor polls.
 */
final class Searches implements Resource {

    /** The path at which a search starts. Its route has one thread, or starts could exceed {@link #MAX_SEARCHES}. */
    static final List<String> START_PATH = List.of("api", "v1", "topics", Site.ANY, "search");

    /** The path of the searches that have started. */
    static final List<String> PATH = List.of("api", "v1", "searches");

    /** Each keeps up to a page of records in the heap of the broker. */
    static final int MAX_SEARCHES = 8;

    /** How long a search is kept after the last request for it. */
    static final Duration KEPT = Duration.ofSeconds(60);

    private static final class Entry {
        private final String visitor;
        private final TopicSearch search;

        /** Set by the request that owns {@link #search} for the moment. */
        private final AtomicBoolean taken = new AtomicBoolean();

        private volatile boolean ended;
        private volatile long askedMs;

        Entry(String visitor, TopicSearch search) {
            this.visitor = visitor;
            this.search = search;
        }
    }

    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final InstantSource clock;

    Searches(InstantSource clock) {
        this.clock = clock;
    }

    @Override
    public Reply get(Query query) {
        entries.values().removeIf(entry -> clock.millis() - entry.askedMs > KEPT.toMillis());
        String name = query.path().get(PATH.size());
        return switch (query.method()) {
            case "POST" -> start(name, query);
            case "DELETE" -> end(name, query.visitor());
            default -> progress(name, query);
        };
    }

    private Reply start(String topic, Query query) {
        Admin admin = query.visitor().admin();
        SearchArguments arguments = new SearchArguments(query.body());
        TopicSearch search = new TopicSearch(
                admin,
                new PartitionChoice(topic, arguments.partitions()),
                arguments.request(clock.instant()),
                arguments.limit());
        if (entries.size() >= MAX_SEARCHES && entries.values().stream().noneMatch(entry -> entry.ended)) {
            throw new HttpException(
                    HttpResponseStatus.TOO_MANY_REQUESTS,
                    MAX_SEARCHES + " searches are running here; end one, or wait");
        }
        Entry entry = new Entry(query.visitor().name(), search);
        advance(entry, admin); // the brokers' first answer usually refuses an invalid pattern
        if (entries.size() >= MAX_SEARCHES) {
            entries.values().stream()
                    .filter(each -> each.ended)
                    .min(Comparator.comparingLong(each -> each.askedMs))
                    .ifPresent(entries.values()::remove);
        }
        String job = UUID.randomUUID().toString();
        entries.put(job, entry);
        return Reply.json(Map.of("job", job));
    }

    private Reply progress(String job, Query query) {
        int after = query.number("after", 0, SearchArguments.MAX_RECORDS, 0);
        Entry entry = find(job, query.visitor());
        if (!entry.taken.compareAndSet(false, true)) {
            throw new HttpException(
                    HttpResponseStatus.CONFLICT, "another request for this search is waiting for its answer");
        }
        try {
            advance(entry, query.visitor().admin());
            if (!entries.containsKey(job)) {
                entry.search.stop(query.visitor().admin());
                throw unknown(job);
            }
            Map<String, @Nullable Object> document = new LinkedHashMap<>(Map.of("job", job));
            document.putAll(entry.search.document(after));
            return Reply.json(document);
        } catch (ApiException e) {
            entries.remove(job);
            throw e;
        } finally {
            entry.taken.set(false);
        }
    }

    private void advance(Entry entry, Admin admin) {
        entry.search.advance(admin);
        entry.ended = entry.search.hasEnded();
        entry.askedMs = clock.millis();
    }

    private Reply end(String job, Visitor visitor) {
        Entry entry = find(job, visitor);
        entries.remove(job);
        // A request that has the search stops it when it finds it removed.
        if (entry.taken.compareAndSet(false, true) && !entry.ended) {
            entry.search.stop(visitor.admin());
        }
        return Reply.json(Map.of("job", job));
    }

    private Entry find(String job, Visitor visitor) {
        Entry entry = entries.get(job);
        if (entry == null || !entry.visitor.equals(visitor.name())) {
            throw unknown(job);
        }
        return entry;
    }

    private static HttpException unknown(String job) {
        return HttpException.notFound("there is no search " + job + "; one is kept for at most " + KEPT.toSeconds()
                + " s after the last request for it");
    }
}
