package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.Cluster.Outcome;
import io.moldau.producer.Cluster.PartitionResponse;
import io.moldau.producer.ProduceException.Reason;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides which batches are sent to which broker and when; on the producer's loop. After every change (records, a
 * response, metadata, time) {@link #run} sends all that can be sent, and sets the timer for the next run.
 */
final class Sender implements Transactions.Records {
    private static final long NEVER = Long.MAX_VALUE;

    private final ProducerConfig config;
    private final Accumulator accumulator;
    private final Cluster cluster;
    private final ProducerIds ids;
    private final BatchOutcomes outcomes;
    private final @Nullable Transactions transactions;
    private final MemoryBudget budget;
    private final ProducerMetrics metrics;
    private final Codecs codecs = new Codecs();
    private final Clock clock;
    private final Loop loop;
    private final Map<Integer, Integer> requestsInFlight = new HashMap<>();
    private Loop.@Nullable Timer timer;
    private long wakeAtMs = NEVER;
    private int flushes;
    private boolean ended;

    /**
     * @param partitioner the program's; null for none
     * @param cluster closed with this sender
     * @param coordinator of the producer's transactions; null without a transactional id
     * @param random used on the loop only; the caller must not use it afterwards
     * @param backoffMs the delay before a retry, by the number of failures in a row
     */
    Sender(
            ProducerConfig config,
            @Nullable Partitioner partitioner,
            Cluster cluster,
            @Nullable TransactionCoordinator coordinator,
            MemoryBudget budget,
            ProducerMetrics metrics,
            Clock clock,
            Loop loop,
            RandomGenerator random,
            IntToLongFunction backoffMs) {
        Compression compression = Compression.ofConfig(config.compressionType(), config.compressionLevel());
        this.config = config;
        this.cluster = cluster;
        this.budget = budget;
        this.metrics = metrics;
        this.clock = clock;
        this.loop = loop;
        BatchBuffers buffers = new BatchBuffers(compression, config.batchBytes(), config.bufferBytes());
        this.accumulator = new Accumulator(config, partitioner, buffers, cluster, budget, random);
        this.ids = new ProducerIds(cluster, loop, backoffMs, this::run, this::onNoProducerId);
        this.outcomes =
                new BatchOutcomes(config, compression, cluster, ids, codecs, buffers, metrics, clock, backoffMs);
        this.transactions = coordinator == null ? null : new Transactions(coordinator, this, loop, backoffMs);
        cluster.onMetadata(this::onMetadata);
        cluster.onAuthenticationFailure(this::onAuthenticationFailure);
    }

    /** The producer's transactions; null without a transactional id. */
    @Nullable
    Transactions transactions() {
        return transactions;
    }

    /** Notes that the open transaction, if there is one, lacks a record or offsets. */
    void failTransaction(ProduceException cause) {
        if (transactions != null) {
            transactions.fail(cause);
        }
    }

    /** Adds a record; {@link #run} must follow. */
    void add(PendingRecord record) {
        if (ended) {
            record.fail(budget, ProduceException.of(Reason.CLOSED, "the producer is closed"));
        } else if (transactions == null) {
            accumulator.add(record);
        } else if (transactions.isOpen()) {
            record.delivery().onFailure(transactions::fail);
            accumulator.add(record);
        } else {
            record.fail(budget, transactions.refusal());
        }
    }

    @Override
    public void run() {
        loop.assertOnLoop();
        if (ended) {
            return;
        }
        long nowMs = clock.monotonicMs();
        expire(nowMs);
        while (dispatch(nowMs)) {
            // Again: a partition may have another batch ready, and its leader may accept another request.
        }
        accumulator.dropIdle();
        wakeBy(nextEventMs(nowMs));
        if (transactions != null) {
            transactions.onInFlightChanged();
        }
    }

    /** The producer's metrics. Any thread reads. */
    ProducerMetrics metrics() {
        return metrics;
    }

    private void onMetadata() {
        metrics.onMetadata();
        if (!ended) {
            accumulator.placeWaiting();
            for (PartitionQueue queue : accumulator.activeQueues()) {
                // A denied topic has no leaders in the metadata: its batches would wait for one until they expire.
                String topic = queue.partition().topic();
                if (cluster.refusal(topic) == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                    failWaiting(
                            queue, ProduceException.refused("topic " + topic, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
                }
            }
            run();
        }
    }

    /**
     * Records that wait for metadata fail at once; batches wait for their delivery timeout, as a broker may have them
     * already.
     */
    private void onAuthenticationFailure(String reason) {
        if (!ended) {
            accumulator.failUnplaced(ProduceException.refused(ErrorCode.SASL_AUTHENTICATION_FAILED, reason));
            run();
        }
    }

    /** The cluster returns no producer id: batches that need one cannot be sent. */
    private void onNoProducerId(ErrorCode error) {
        ProduceException cause = ProduceException.refused("the cluster gave no producer id", error);
        accumulator.activeQueues().forEach(queue -> failWaiting(queue, cause));
    }

    private void failWaiting(PartitionQueue queue, ProduceException cause) {
        new ArrayList<>(queue.waiting()).forEach(batch -> outcomes.failBatch(queue, batch, cause));
    }

    @Override
    public void abandon(ProduceException cause) {
        accumulator.abandon(cause);
    }

    @Override
    public boolean isInFlight() {
        return requestsInFlight.values().stream().anyMatch(count -> count > 0);
    }

    /** Sends everything without lingering; completes when every record taken so far has completed or failed. */
    @Override
    public CompletableFuture<Void> flush() {
        List<CompletableFuture<Void>> open = accumulator.unfinished();
        if (open.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        flushes++;
        CompletableFuture<Void> flushed =
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenRun(() -> flushes--);
        run();
        return flushed;
    }

    /** Fails all records that have not completed, and closes everything. */
    void end() {
        loop.assertOnLoop();
        ended = true;
        if (timer != null) {
            timer.cancel();
        }
        if (transactions != null) {
            transactions.close();
        }
        accumulator.failAll(ProduceException.of(Reason.CLOSED, "the producer was closed before the record was sent"));
        outcomes.close();
        codecs.close();
        cluster.close();
    }

    /** Sends at most one request to each broker; returns whether it sent any. */
    private boolean dispatch(long nowMs) {
        Map<Integer, LeaderRequest> requests = new LinkedHashMap<>();
        for (PartitionQueue queue : accumulator.activeQueues()) {
            ProducerBatch batch = sendable(queue, nowMs);
            if (batch == null) {
                continue;
            }
            int leader = cluster.leader(queue.partition());
            if (leader == Cluster.NO_LEADER) {
                cluster.refresh(queue.partition().topic());
            } else if (requestsInFlight.getOrDefault(leader, 0) < config.maxInFlightRequests()) {
                LeaderRequest request = requests.computeIfAbsent(leader, LeaderRequest::new);
                if (request.hasRoom(batch.sizeInBytes(codecs), config.maxRequestBytes())) {
                    queue.markInFlight(batch, codecs);
                    request.add(queue, batch, batch.bytes(codecs));
                    accumulator.moveToBack(queue);
                }
            }
        }
        requests.values().forEach(this::send);
        return !requests.isEmpty();
    }

    /** The queue's next batch if it is ready to be sent. */
    private @Nullable ProducerBatch sendable(PartitionQueue queue, long nowMs) {
        if (!queue.hasWaiting() || !canAssignSequence(queue)) {
            return null;
        }
        ProducerBatch batch = queue.next(config.maxInFlightRequests());
        return batch != null && readyAtMs(queue, batch) <= nowMs ? batch : null;
    }

    private boolean canAssignSequence(PartitionQueue queue) {
        if (!config.idempotent()) {
            return true;
        }
        Cluster.Assigned id = transactions == null ? ids.current() : transactions.idFor(queue.partition());
        return id != null && queue.prepareSequences(id, ids);
    }

    /** When the batch may be sent: at once if it gets no more records, or must not wait for more. */
    private long readyAtMs(PartitionQueue queue, ProducerBatch batch) {
        if (batch.attempts() > 0) {
            return batch.retryAtMs();
        }
        boolean now = batch.isClosed() || queue.hasBatchAfter(batch) || flushes > 0 || budget.isContended();
        return now ? batch.createdAtMs() : batch.createdAtMs() + config.lingerMs();
    }

    private void send(LeaderRequest request) {
        requestsInFlight.merge(request.leader(), 1, Integer::sum);
        for (LeaderRequest.Sent sent : request.sent()) {
            metrics.recordBatch(sent.batch(), sent.batch().bytes(codecs).remaining());
        }
        metrics.recordRequest(request.recordCount());
        cluster.produce(request.leader(), request.parts(), outcome -> {
            requestsInFlight.merge(request.leader(), -1, Integer::sum);
            metrics.recordRequestEnd();
            if (!ended) {
                budget.releaseTogether(() -> onOutcome(request, outcome));
                run();
            }
        });
    }

    private void onOutcome(LeaderRequest request, Outcome outcome) {
        Map<TopicPartition, PartitionResponse> answers = new HashMap<>();
        if (outcome instanceof Cluster.Responded answered) {
            answered.answers().forEach(answer -> answers.put(answer.partition(), answer));
        }
        for (LeaderRequest.Sent sent : request.sent()) {
            PartitionResponse answer = answers.get(sent.queue().partition());
            if (answer != null) {
                outcomes.onResponse(sent.queue(), sent.batch(), answer);
            } else if (outcome instanceof Cluster.SentWithoutAcks) {
                outcomes.onSentWithoutAcks(sent.queue(), sent.batch());
            } else if (outcome instanceof Cluster.Unsendable unsendable) {
                outcomes.failBatch(sent.queue(), sent.batch(), ProduceException.of(Reason.REFUSED, unsendable.why()));
            } else {
                String why = outcome instanceof Cluster.Lost lost ? lost.why() : "the response leaves it out";
                outcomes.onDisconnect(sent.queue(), sent.batch(), why);
            }
        }
    }

    private void expire(long nowMs) {
        accumulator.expireUnplaced(nowMs);
        for (PartitionQueue queue : accumulator.activeQueues()) {
            while (queue.hasWaiting() && deadlineMs(queue.firstWaiting()) <= nowMs) {
                outcomes.failBatch(queue, queue.firstWaiting(), timedOut(queue.firstWaiting()));
            }
            for (ProducerBatch batch : queue.inFlight()) {
                // The batch keeps its place until the response arrives, which decides on the next sequence numbers.
                if (deadlineMs(batch) <= nowMs && !batch.isDone()) {
                    metrics.recordError(batch);
                    batch.fail(timedOut(batch));
                }
            }
        }
    }

    private ProduceException timedOut(ProducerBatch batch) {
        return ProduceException.of(
                Reason.TIMED_OUT,
                batch + " was not delivered within " + config.deliveryTimeoutMs() + " ms, after " + batch.attempts()
                        + " attempts");
    }

    private long deadlineMs(ProducerBatch batch) {
        return batch.createdAtMs() + config.deliveryTimeoutMs();
    }

    private long nextEventMs(long nowMs) {
        long nextMs = accumulator.nextUnplacedDeadlineMs();
        for (PartitionQueue queue : accumulator.activeQueues()) {
            for (ProducerBatch batch : queue.inFlight()) {
                nextMs = batch.isDone() ? nextMs : Math.min(nextMs, deadlineMs(batch));
            }
            if (queue.hasWaiting()) {
                nextMs = Math.min(nextMs, deadlineMs(queue.firstWaiting()));
                ProducerBatch batch = queue.next(config.maxInFlightRequests());
                long readyMs = batch == null ? NEVER : readyAtMs(queue, batch);
                // A batch that is ready and still waits needs a response or metadata, not a timer.
                nextMs = readyMs > nowMs ? Math.min(nextMs, readyMs) : nextMs;
            }
        }
        return nextMs;
    }

    private void wakeBy(long atMs) {
        if (atMs == NEVER || (timer != null && wakeAtMs <= atMs)) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        wakeAtMs = atMs;
        timer = loop.schedule(Math.max(0, atMs - clock.monotonicMs()), () -> {
            timer = null;
            run();
        });
    }
}
