package io.moldau.broker.maintenance.scan;

import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One scan as its client sees it: it works only while the client polls, and ends when the client goes. On the scans'
 * loop.
 */
final class Scan {
    /** A scan without a poll for this long ends. A client that was only slow resumes with a new one. */
    private static final long IDLE_MS = 10_000;

    private static final long MAX_POLL_MS = 500;

    /** Retries and stragglers become due without any response. */
    private static final long TICK_MS = 50;

    /** The time on job threads that one poll allows; a quota that delays polls thus slows the scan. */
    private static final long WORK_PER_POLL_NS = 500_000_000;

    private final ScanContext context;
    private final long id;
    private final ScanRequest request;
    private final Consumer<@Nullable ApiException> onEnded;

    /** A task that throws on it fails this scan. */
    private final Loop loop;

    private final Job job;
    private final ScanReplicas replicas;
    private final ScanResults results = new ScanResults();
    private final ScanScheduler scheduler;
    private final Lifetime lifetime = new Lifetime();
    private boolean planned;
    private @Nullable ScanPoll parked;
    private long lastPollMs;
    private long allowedWorkNs;
    private LongConsumer charge = workNs -> {};

    /** @param onEnded runs once, with the error for later polls, or with null if the client may resume */
    Scan(
            ScanContext context,
            long id,
            ScanRequest request,
            Principal client,
            Consumer<@Nullable ApiException> onEnded) {
        this.context = context;
        this.id = id;
        this.request = request;
        this.onEnded = onEnded;
        this.loop = new ContainedLoop(context.loop(), this::fail);
        this.replicas = new ScanReplicas(context, loop, request.topic());
        this.scheduler = new ScanScheduler(context, request, replicas, results, this::onStep);
        this.lastPollMs = context.nowMs();
        // Patterns and numbers of matches reveal records, so the job shows neither.
        String description = (request.pattern() == null ? "count " : "grep ") + request.topic() + " for " + client;
        this.job = context.jobs().start(JobKind.SCAN, description, context.loop(), Cancellation.by(this::onCancelled));
    }

    String topic() {
        return request.topic();
    }

    /** Begins to plan; returns the response that tells the client the id. */
    ScanResponse start() {
        context.local()
                .checkPattern(Objects.requireNonNullElse(request.pattern(), ""), request.options(), loop, invalid -> {
                    if (invalid != null) {
                        throw invalid;
                    }
                    if (!lifetime.hasEnded()) {
                        new ScanPlanner(context, request, replicas, this::onPlanned).start();
                    }
                });
        tick();
        return response().build();
    }

    private void onPlanned(SortedMap<Integer, PlanScanResponse> plans) {
        scheduler.addTasks(job, plans);
        planned = true;
        advance();
    }

    void poll(ScanPoll poll) {
        respond(response().build());
        lastPollMs = context.nowMs();
        if (poll.admitted()) {
            parked = poll;
            charge = poll.charge();
            allowedWorkNs = WORK_PER_POLL_NS;
            loop.run(this::advance);
        } else {
            poll.respond().accept(response().build());
        }
    }

    private void onStep(long workNs) {
        charge.accept(workNs);
        allowedWorkNs -= workNs;
        advance();
    }

    private void tick() {
        if (context.nowMs() - lastPollMs >= IDLE_MS) {
            stop("the client no longer fetches results");
        } else {
            loop.schedule(TICK_MS, lifetime.bind(this::tick));
            advance();
        }
    }

    private void advance() {
        boolean scanned = planned && scheduler.isDone();
        // The next poll should arrive before the allowed work is used up.
        boolean due = allowedWorkNs < WORK_PER_POLL_NS / 2 || context.nowMs() - lastPollMs >= MAX_POLL_MS;
        if (parked != null && (scanned || due || results.isWorthSending())) {
            List<ScanResult> taken = results.take();
            boolean complete = scanned && !results.hasReady();
            respond(response().results(taken).complete(complete).build());
            if (complete) {
                job.succeed("");
                end(null);
            }
        }
        if (!scanned && allowedWorkNs > 0) {
            scheduler.schedule();
        }
    }

    /** Ends the scan because its client does not want more. */
    void stop(String reason) {
        job.cancel(reason);
        end(null);
    }

    private void onCancelled() {
        end(new ApiException(ErrorCode.POLICY_VIOLATION, "an operator has cancelled job " + job.id()));
    }

    private void fail(RuntimeException cause) {
        if (cause instanceof ApiException error) {
            // The message about an invalid pattern quotes it.
            job.fail(
                    error.error() == ErrorCode.INVALID_REQUEST
                            ? "the pattern is invalid or too complex"
                            : String.valueOf(error.getMessage()));
            end(error);
        } else {
            loop.onContained("job " + job.id(), cause);
            fail(new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR));
        }
    }

    private void end(@Nullable ApiException error) {
        if (!lifetime.hasEnded()) {
            lifetime.end();
            replicas.close();
            respond(error == null ? response().build() : Scans.failure(error));
            onEnded.accept(error);
        }
    }

    private ScanResponse.Builder response() {
        return ScanResponse.builder().scanId(id).jobId(job.id());
    }

    private void respond(ScanResponse response) {
        ScanPoll poll = parked;
        parked = null;
        if (poll != null) {
            poll.respond().accept(response);
        }
    }
}
