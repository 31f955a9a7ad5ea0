package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogLoader;
import io.moldau.broker.log.RestingLog;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the files of new logs in the background. Requests that arrive meanwhile share a task, so a thousand
 * partitions that are created together need a few tasks and never fill the background's queue. Owned by the store's
 * loop; the queue is bounded by the replicas that the controller assigns to this broker.
 */
final class LogCreation {
    private static final Logger LOG = LoggerFactory.getLogger(LogCreation.class);
    private static final int MAX_TASKS = 2;
    private static final int MAX_LOGS_PER_TASK = 100;

    private final Background background;
    private final Loop loop;
    private final Queue<Request> queue = new ArrayDeque<>();
    private int tasks;

    LogCreation(Background background, Loop loop) {
        this.background = background;
        this.loop = loop;
    }

    private record Request(
            LogContext context,
            Uuid topicId,
            TopicConfig config,
            boolean mayBeUnused,
            BiConsumer<@Nullable Log, @Nullable Throwable> done) {}

    /** The new log, or the error. */
    private record Outcome(
            Request request, @Nullable Log log, @Nullable Throwable error) {
        void report() {
            request.done().accept(log, error);
        }
    }

    /** @param done receives the log or the error, on the loop */
    void create(
            LogContext context,
            Uuid topicId,
            TopicConfig topicConfig,
            boolean mayBeUnused,
            BiConsumer<@Nullable Log, @Nullable Throwable> done) {
        queue.add(new Request(context, topicId, topicConfig, mayBeUnused, done));
        startTasks();
    }

    private void startTasks() {
        while (tasks < MAX_TASKS && !queue.isEmpty()) {
            List<Request> batch = new ArrayList<>();
            while (batch.size() < MAX_LOGS_PER_TASK && !queue.isEmpty()) {
                batch.add(queue.remove());
            }
            tasks++;
            background.run(() -> create(batch), loop, (outcomes, error) -> {
                tasks--;
                if (outcomes != null) {
                    announce(outcomes);
                    outcomes.forEach(Outcome::report);
                } else {
                    batch.forEach(request -> request.done().accept(null, error));
                }
                startTasks();
            });
        }
    }

    private static void announce(List<Outcome> outcomes) {
        Map<LogDir, StringJoiner> created = new LinkedHashMap<>();
        for (Outcome outcome : outcomes) {
            LogContext context = outcome.request().context();
            if (outcome.log() != null) {
                created.computeIfAbsent(context.dir(), dir -> new StringJoiner(", "))
                        .add(context.directory());
            }
        }
        created.forEach((dir, names) -> LOG.info("{} created in {}", names.toString(), dir));
    }

    private static List<Outcome> create(List<Request> batch) {
        var loader = new LogLoader();
        Map<String, Long> positions = new HashMap<>();
        batch.stream()
                .filter(LogCreation::mayBeUnused)
                .collect(Collectors.groupingBy(
                        request -> request.context().dir(), LinkedHashMap::new, Collectors.toList()))
                .forEach((dir, requests) ->
                        listAsUnused(dir, requests).forEach(log -> positions.put(log.directory(), log.position())));
        return batch.stream()
                .map(request -> create(request, positions.get(request.context().directory()), loader))
                .toList();
    }

    private static boolean mayBeUnused(Request request) {
        return request.mayBeUnused()
                && !request.topicId().equals(Uuid.ZERO)
                && RestingLog.suits(request.context().partition().topic(), request.config());
    }

    private static List<UnusedLogs.Entry> listAsUnused(LogDir dir, List<Request> requests) {
        try {
            List<UnusedLogs.Entry> entries = new ArrayList<>();
            for (Request request : requests) {
                LogContext context = request.context();
                if (!dir.disk().exists(context.directory())) {
                    entries.add(new UnusedLogs.Entry(
                            context.directory(),
                            request.topicId(),
                            context.clock().wallMs(),
                            false,
                            UnusedLogs.UNPLACED));
                }
            }
            return entries.isEmpty() ? entries : dir.unusedLogs().add(entries);
        } catch (IOException e) {
            dir.fail("writing " + UnusedLogs.NAME, e);
            return List.of();
        }
    }

    /** @param position among the {@link UnusedLogs}; null if the log needs its directory now */
    private static Outcome create(Request request, @Nullable Long position, LogLoader loader) {
        LogContext context = request.context();
        try {
            if (request.mayBeUnused()) {
                context.dir().requireOnline();
            }
            return new Outcome(
                    request,
                    position == null
                            ? loader.create(context, request.topicId(), request.config())
                            : loader.unused(context, request.topicId(), position, request.config()),
                    null);
        } catch (IOException e) {
            return new Outcome(request, null, context.dir().fail("creating " + context.partition(), e));
        } catch (RuntimeException e) {
            return new Outcome(request, null, e);
        }
    }
}
