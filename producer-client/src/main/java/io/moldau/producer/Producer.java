package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.ProduceException.Reason;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Sends records to a cluster. Any number of threads may share a producer; records of one thread to one partition keep
 * their order, even when they are retried, if the producer is idempotent, which is the default.
 *
 * <p>{@link #send} returns at once, unless {@code buffer.memory} is used up: then it waits, up to {@code max.block.ms},
 * until earlier records complete. Everything else happens in the background. The record's future completes with its
 * partition and offset, or fails with a {@link ProduceException}, in any case within {@code delivery.timeout.ms}.
 *
 * <p>A producer with a {@code transactional.id} writes records and offsets of groups in transactions: consumers with
 * {@code isolation.level=read_committed} see all of a transaction or nothing. Between {@link #beginTransaction} and
 * {@link #commitTransaction}, any thread may send. The transaction's methods are for one thread at a time. One that is
 * not done within {@code max.block.ms} fails with {@link Reason#TIMED_OUT} but continues in the background: call it
 * again for its result.
 *
 * <p>Callbacks of the future run on the producer's own loop and must not block; they may send records, but then send
 * fails instead of waiting for memory.
 */
public final class Producer<K, V> implements AutoCloseable {
    private final ProducerConfig config;
    private final Serializer<? super K> keySerializer;
    private final Serializer<? super V> valueSerializer;
    private final Clock clock;
    private final Loop loop;
    private final MemoryBudget budget;
    private final Sender sender;
    private final RecordQueue queue;
    private final Runnable onClosed;
    private final @Nullable BlockingCalls calls;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Completes when every record has completed; after that the loop may stop, and with it the tasks posted to it. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Set before the loop empties the queue for the last time: a record that is added later is not taken any more. */
    private volatile boolean ending;

    /**
     * @param sender on {@code loop}; closed with this producer
     * @param budget the same one that the sender uses
     * @param onClosed runs once, on the thread that closes, to release the producer's resources
     */
    Producer(
            ProducerConfig config,
            Serializer<? super K> keySerializer,
            Serializer<? super V> valueSerializer,
            Clock clock,
            Loop loop,
            MemoryBudget budget,
            Sender sender,
            Runnable onClosed) {
        this.config = config;
        this.keySerializer = keySerializer;
        this.valueSerializer = valueSerializer;
        this.clock = clock;
        this.loop = loop;
        this.budget = budget;
        this.sender = sender;
        this.queue = new RecordQueue(loop, config.lingerMs(), config.batchBytes(), sender::add, sender::run);
        this.onClosed = onClosed;
        Transactions transactions = sender.transactions();
        this.calls = transactions == null
                ? null
                : new BlockingCalls(transactions, loop, queue::drainAll, config.maxBlockMs());
    }

    /**
     * Sends a record. Its key and value must not change until the future completes.
     *
     * @return completes when the record is acknowledged according to {@code acks}; every failure is reported through it
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        SendFuture sent = new SendFuture();
        send(record, sent);
        return sent;
    }

    /** Sends a record without a future, which costs less. Key and value must not change until the callback runs. */
    public void send(ProducerRecord<K, V> record, SendCallback callback) {
        ProduceException refusal = enqueue(record, callback);
        if (refusal != null) {
            if (config.transactionalId() != null) {
                // A transaction without one of its records must not be committed.
                loop.execute(() -> sender.failTransaction(refusal));
            }
            Delivery.report(callback, null, refusal);
        }
    }

    /** Returns why the record is refused, or null. */
    private @Nullable ProduceException enqueue(ProducerRecord<K, V> record, SendCallback callback) {
        byte[] key;
        byte[] value;
        try {
            key = keySerializer.serialize(record.topic(), record.key());
            value = valueSerializer.serialize(record.topic(), record.value());
        } catch (RuntimeException e) {
            return new ProduceException(
                    Reason.SERIALIZATION, "cannot serialize a record for topic " + record.topic(), null, e);
        }
        long bytes = RecordBatchBuilder.estimateBatchBytes(length(key), length(value), record.headers());
        if (bytes > config.maxRequestBytes()) {
            return tooLarge(bytes, "max.request.size=" + config.maxRequestBytes());
        }
        int units = MemoryBudget.units((int) bytes);
        if (!budget.couldHold(units)) {
            return tooLarge(bytes, "buffer.memory=" + config.bufferBytes());
        }
        ProduceException refusal = reserve(units);
        if (refusal != null) {
            return refusal;
        }
        Long requested = record.timestampMs();
        long timestampMs = requested == null ? clock.wallMs() : requested;
        Delivery delivery = new Delivery(units, clock.monotonicMs(), timestampMs, callback);
        queue.add(new PendingRecord(record.topic(), record.partition(), key, value, record.headers(), delivery));
        if (ending) {
            delivery.fail(closedException());
        }
        return null;
    }

    /**
     * Ends the transaction that an earlier producer with the same {@code transactional.id} may have left open, and
     * fences that producer. {@link #beginTransaction} does this implicitly on its first call; call this before reading
     * what that producer may have written.
     *
     * @throws ProduceException if the coordinator refuses this producer
     */
    public void initTransactions() throws InterruptedException {
        transactionCalls().await("initTransactions", Transactions::init);
    }

    /**
     * Begins a transaction.
     *
     * @throws IllegalStateException without a {@code transactional.id}, or while a transaction is open
     */
    public void beginTransaction() throws InterruptedException {
        transactionCalls().await("beginTransaction", Transactions::begin);
    }

    /**
     * Adds offsets of a group to the transaction: the group gets them if the transaction is committed.
     *
     * @param offsets of the next record to read in each partition
     * @param group the member that has read the records before them
     * @throws ProduceException if the group's coordinator refuses them, or does not answer in time: the transaction can
     *     only be aborted then
     */
    public void sendOffsetsToTransaction(Map<TopicPartition, Long> offsets, ConsumerGroupMetadata group)
            throws InterruptedException {
        Map<TopicPartition, Long> copy = Ordered.copyOf(offsets);
        if (copy.isEmpty()) {
            return;
        }
        try {
            transactionCalls().await("sendOffsetsToTransaction", transactions -> transactions.sendOffsets(group, copy));
        } catch (ProduceException | InterruptedException e) {
            // The coordinator may have the offsets or not, and the next call may have others.
            transactionCalls().forget();
            ProduceException cause = e instanceof ProduceException refused
                    ? refused
                    : ProduceException.of(Reason.TIMED_OUT, "interrupted while the offsets were sent");
            loop.execute(() -> sender.failTransaction(cause));
            throw e;
        }
    }

    /**
     * Sends all records of the transaction and commits it.
     *
     * @throws ProduceException {@link Reason#ABORTED} if a record failed, or the coordinator has aborted the
     *     transaction: abort it, then retry it
     */
    public void commitTransaction() throws InterruptedException {
        transactionCalls().await("commitTransaction", Transactions::commit);
    }

    /**
     * Ends the transaction without its records and offsets; the futures of records that wait fail.
     *
     * @throws ProduceException {@link Reason#FENCED} if a newer producer has taken over: close this one
     */
    public void abortTransaction() throws InterruptedException {
        transactionCalls().await("abortTransaction", Transactions::abort);
    }

    /**
     * Sends all records so far without lingering, and waits until each of them has completed or failed. Returns at once
     * when the producer is closed. Not for use on the producer's loop.
     */
    public void flush() throws InterruptedException {
        assertMayWait();
        try {
            CompletableFuture.anyOf(flushed(), ended).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("flush failed", e.getCause());
        }
    }

    /**
     * The current values of Kafka's producer metrics, by MBean name and attribute, such as {@code
     * kafka.producer:type=producer-metrics,client-id=…} and {@code record-send-total}. Any thread.
     */
    public Map<String, Map<String, Object>> metrics() {
        return sender.metrics().values();
    }

    /** The calls that wait for a step of a transaction. */
    BlockingCalls transactionCalls() {
        assertMayWait();
        if (calls == null) {
            throw new IllegalStateException("the producer has no transactions: set transactional.id");
        }
        if (closed.get()) {
            throw closedException();
        }
        return calls;
    }

    /** Closes the producer after all records have been sent, however long that takes within their timeouts. */
    @Override
    public void close() {
        close(Duration.ofMillis(Long.MAX_VALUE));
    }

    /**
     * Accepts no more records, waits until the others are sent, and fails those that are left after {@code timeout}.
     * Aborts a transaction that is open.
     * Does nothing if the producer is closed already. Not for use on the producer's loop; an interrupt ends the waiting
     * and stays set.
     */
    public void close(Duration timeout) {
        assertMayWait();
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            finishPendingWork().get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            // Records that could not be sent in time fail below, each with its own exception.
        }
        loop.execute(() -> {
            ending = true;
            queue.drainAll();
            sender.end();
            ended.complete(null);
        });
        ended.join();
        onClosed.run();
    }

    private CompletableFuture<Void> finishPendingWork() {
        Transactions transactions = sender.transactions();
        if (transactions == null) {
            return flushed();
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        loop.execute(() -> {
            CompletableFuture<?> unused = transactions.end().whenComplete((result, failure) -> ended.complete(null));
            // Without a coordinator the end of the transaction is repeated forever.
            Loop.Timer unusedTimer = loop.schedule(config.deliveryTimeoutMs(), () -> ended.complete(null));
        });
        return ended;
    }

    /** Begins a flush; completes on the loop after it. */
    CompletableFuture<Void> flushed() {
        CompletableFuture<Void> flushed = new CompletableFuture<>();
        loop.execute(() -> {
            queue.drainAll();
            CompletableFuture<Void> unused = sender.flush().thenRun(() -> flushed.complete(null));
        });
        return flushed;
    }

    private void assertMayWait() {
        if (loop.onLoop()) {
            throw new IllegalStateException("flush and close wait, which the producer's loop must not");
        }
    }

    private @Nullable ProduceException reserve(int units) {
        if (closed.get()) {
            return closedException();
        }
        try {
            if (budget.tryAcquire(units)) {
                return null;
            }
            long waitMs = loop.onLoop() ? 0 : config.maxBlockMs();
            long sinceNs = clock.nanos();
            boolean acquired = budget.acquire(units, waitMs, queue::wakeNow);
            sender.metrics().recordBufferWait(sinceNs, !acquired);
            return acquired
                    ? null
                    : ProduceException.of(
                            Reason.BUFFER_FULL,
                            "no room for a record in buffer.memory=" + config.bufferBytes() + " after " + waitMs
                                    + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ProduceException.of(Reason.BUFFER_FULL, "interrupted while waiting for buffer.memory");
        }
    }

    private static ProduceException closedException() {
        return ProduceException.of(Reason.CLOSED, "the producer is closed");
    }

    private static ProduceException tooLarge(long bytes, String limit) {
        return ProduceException.of(Reason.TOO_LARGE, "a record takes " + bytes + " bytes, which is more than " + limit);
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
