package io.moldau.broker.jobs;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The running jobs of one broker, and the last ones that ended. The list belongs to one loop and lives in memory only;
 * any thread may call the methods.
 */
public final class Jobs {
    /** Each kind has its own history, so that frequent compactions do not displace a rare audit. */
    static final int HISTORY_PER_KIND = 20;

    static final String ALREADY_ENDED = "it has already ended";

    private final int brokerId;
    private final Loop loop;
    private final Clock clock;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<String, Job> running = new LinkedHashMap<>();
    private final Map<JobKind, Deque<JobStatus>> history = new EnumMap<>(JobKind.class);

    /** @param loop owns the list, and runs all callbacks */
    public Jobs(int brokerId, Loop loop, Clock clock) {
        this.brokerId = brokerId;
        this.loop = loop;
        this.clock = clock;
    }

    /**
     * Lists a new job.
     *
     * @param description what it works on, such as the name of a partition; everyone who may describe the cluster sees
     *     it
     * @param owner the calling loop, which owns the job
     */
    public Job start(JobKind kind, String description, Loop owner, Cancellation cancellation) {
        String id = kind.label() + "-" + brokerId + "-" + lastNumber.incrementAndGet();
        Job job = new Job(this, id, kind, description, owner, cancellation);
        loop.run(() -> running.put(id, job));
        return job;
    }

    /** Describes all jobs, the oldest first. */
    public void describe(Consumer<List<JobStatus>> done) {
        loop.run(() -> {
            List<JobStatus> ended = ended().toList();
            Gather.<Job, JobStatus>each(
                    loop,
                    List.copyOf(running.values()),
                    (job, described) -> job.loop().run(() -> described.accept(job.status())),
                    current -> done.accept(Stream.concat(ended.stream(), current.stream())
                            .sorted(Comparator.comparingLong(JobStatus::startMs))
                            .toList()));
        });
    }

    /**
     * Asks a job to stop.
     *
     * @param reason stays in the history
     * @param refusal receives why the job was not cancelled, or nothing if it was
     */
    public void cancel(String id, String reason, Consumer<Optional<String>> refusal) {
        loop.run(() -> {
            Job job = running.get(id);
            if (job == null) {
                boolean known = ended().anyMatch(status -> status.id().equals(id));
                refusal.accept(Optional.of(known ? ALREADY_ENDED : "broker " + brokerId + " has no such job"));
            } else {
                job.loop().run(() -> {
                    Optional<String> refused = job.requestCancellation(reason);
                    loop.run(() -> refusal.accept(refused));
                });
            }
        });
    }

    private Stream<JobStatus> ended() {
        return history.values().stream().flatMap(Deque::stream);
    }

    void onEnded(JobStatus status) {
        loop.run(() -> {
            running.remove(status.id());
            Deque<JobStatus> ofKind = history.computeIfAbsent(status.kind(), kind -> new ArrayDeque<>());
            ofKind.addLast(status);
            if (ofKind.size() > HISTORY_PER_KIND) {
                ofKind.removeFirst();
            }
        });
    }

    int brokerId() {
        return brokerId;
    }

    Clock clock() {
        return clock;
    }
}
