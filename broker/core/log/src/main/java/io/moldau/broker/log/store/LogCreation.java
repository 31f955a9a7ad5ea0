package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogLoader;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.function.BiConsumer;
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
            BiConsumer<@Nullable Log, @Nullable Throwable> done) {
        queue.add(new Request(context, topicId, topicConfig, done));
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
        return batch.stream().map(request -> create(request, loader)).toList();
    }

    private static Outcome create(Request request, LogLoader loader) {
        LogContext context = request.context();
        try {
            return new Outcome(request, loader.create(context, request.topicId(), request.config()), null);
        } catch (IOException e) {
            return new Outcome(request, null, context.dir().fail("creating " + context.partition(), e));
        } catch (RuntimeException e) {
            return new Outcome(request, null, e);
        }
    }
}
