package io.moldau.sim.client;

import io.moldau.chaos.history.History;
import io.moldau.chaos.history.Value;
import io.moldau.chaos.history.Write;
import io.moldau.chaos.history.Write.Outcome;
import io.moldau.config.ProducerConfig;
import io.moldau.producer.ProduceException;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.RecordMetadata;
import io.moldau.producer.Serializers;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.sim.World;
import io.moldau.sim.check.AcknowledgedRecords;
import io.moldau.sim.check.Invariants;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A client that writes numbered values to random partitions of a topic, and notes the outcome of each write. */
public final class SimWriter {

    /** The writer's {@code acks} setting, and the guarantee that comes with it. */
    public enum Acks {
        /** An idempotent producer: no acknowledged record is lost, and no record is written twice. */
        ALL("all"),
        /** The leader alone acknowledges: the record may be lost with the leader. */
        LEADER("1"),
        NONE("0");

        private final String setting;

        Acks(String setting) {
            this.setting = setting;
        }
    }

    private static final Map<String, String> SETTINGS = Map.of(
            "request.timeout.ms", "3000",
            "delivery.timeout.ms", "20000",
            "metadata.max.age.ms", "2000",
            "batch.size", "1024",
            "linger.ms", "5");

    private static final int MAX_PAUSE_MS = 60;
    private static final int MAX_BURST = 4;
    private static final int MAX_IN_FLIGHT = 200;
    private static final int USUAL_BYTES = 400;

    /** One record in this many is empty, and another one in this many has a random size. */
    private static final int UNUSUAL_IN = 16;

    private final int id;
    private final SimProcess process;
    private final SimLoop user;
    private final RandomGenerator chance;
    private final History history;
    private final Invariants invariants;
    private final AcknowledgedRecords records;
    private final String topic;
    private final Acks acks;
    private final Producer<byte[], byte[]> producer;
    private final long[] nextSequence;
    private final long[] acknowledgedOf;
    private final long[] endOf;
    private int largestBytes = USUAL_BYTES;
    private int maxPauseMs = MAX_PAUSE_MS;
    private long ageMs;
    private int keys;
    private boolean checked = true;
    private BiConsumer<Integer, Value> onAcknowledged = (partition, value) -> {};
    private int inFlight;
    private boolean ending;

    public SimWriter(World world, SimProcess process, int id, String topic, int partitions, Acks acks) {
        this.id = id;
        this.process = process;
        this.user = process.loop("user");
        this.chance = process.newChance();
        this.history = world.history();
        this.invariants = world.invariants();
        this.records = world.records();
        this.topic = topic;
        this.acks = acks;
        this.nextSequence = new long[partitions];
        this.acknowledgedOf = new long[partitions];
        this.endOf = new long[partitions];
        SimLoop loop = process.loop("producer");
        this.producer = Producers.on(
                new ClientRuntime(
                        loop,
                        process.clock(),
                        world.network().transport(process.name(), process, List.of(loop)),
                        process.newChance(),
                        () -> {}),
                ProducerConfig.of(settings(world.bootstrap(), acks)),
                Serializers.bytes(),
                Serializers.bytes());
    }

    private static Map<String, String> settings(String bootstrap, Acks acks) {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("acks", acks.setting);
        if (acks != Acks.ALL) {
            settings.put("retries", "0"); // a retry could write a record twice, or out of order
        }
        return settings;
    }

    /** Starts to write. */
    public SimWriter start() {
        scheduleNext();
        return this;
    }

    /** Makes some of the records up to this large. */
    public SimWriter upTo(int bytes) {
        largestBytes = bytes;
        return this;
    }

    /** Dates the records this long before they are written, as a copy of old data does. */
    public SimWriter dated(long ageMs) {
        this.ageMs = ageMs;
        return this;
    }

    /** Gives each record one of so many keys, for a compacted topic. */
    public SimWriter keyed(int count) {
        keys = count;
        return this;
    }

    /** Writes a tenth as much from now on, which makes a long run cheaper. */
    public SimWriter slowly() {
        maxPauseMs = 10 * MAX_PAUSE_MS;
        return this;
    }

    /** Writes so seldom from now on that replicas rest in between. */
    public SimWriter seldom() {
        maxPauseMs = 40 * MAX_PAUSE_MS;
        return this;
    }

    /** Leaves the writes out of the history: the topic may be deleted. */
    public SimWriter unchecked() {
        checked = false;
        return this;
    }

    /** Passes the partition and the value of each later acknowledgement to {@code listener}. */
    public void listen(BiConsumer<Integer, Value> listener) {
        onAcknowledged = listener;
    }

    /** Stops the writer. */
    public void finish() {
        ending = true;
    }

    /** Whether the writer has stopped and has the result of every write. */
    public boolean isDone() {
        return ending && inFlight == 0;
    }

    public long acknowledged() {
        long sum = 0;
        for (long one : acknowledgedOf) {
            sum += one;
        }
        return sum;
    }

    /** How many records of one partition have been acknowledged. */
    public long acknowledged(int partition) {
        return acknowledgedOf[partition];
    }

    /** The offset after the last acknowledged record of a partition. */
    public long acknowledgedEnd(int partition) {
        return endOf[partition];
    }

    private void scheduleNext() {
        Loop.Timer unused = user.schedule(1 + chance.nextInt(maxPauseMs), this::burst);
    }

    private void burst() {
        if (ending) {
            return;
        }
        for (int left = 1 + chance.nextInt(MAX_BURST); left > 0 && inFlight < MAX_IN_FLIGHT; left--) {
            write(chance.nextInt(nextSequence.length));
        }
        scheduleNext();
    }

    private void write(int partition) {
        Value value = new Value(id, nextSequence[partition]++);
        long invokedNs = nowNs();
        inFlight++;
        var unused = producer.send(record(partition, value)).whenComplete((metadata, error) -> {
            inFlight--;
            note(partition, value, invokedNs, metadata, error);
        });
    }

    /** An empty record has the value as its key. */
    private ProducerRecord<byte[], byte[]> record(int partition, Value value) {
        if (keys > 0) {
            // Some keys are rare, so that compaction leaves records between the gaps.
            int key = chance.nextInt(4) == 0 ? chance.nextInt(keys * keys) : chance.nextInt(keys);
            return record(partition, new byte[] {(byte) key}, value.toBytes(chance.nextInt(USUAL_BYTES)));
        }
        return switch (chance.nextInt(UNUSUAL_IN)) {
            case 0 -> record(partition, value.toBytes(0), chance.nextBoolean() ? new byte[0] : null);
            case 1 -> record(partition, null, value.toBytes(chance.nextInt(largestBytes)));
            default -> record(partition, null, value.toBytes(chance.nextInt(USUAL_BYTES)));
        };
    }

    private ProducerRecord<byte[], byte[]> record(int partition, byte @Nullable [] key, byte @Nullable [] value) {
        long timestampMs = process.clock().wallMs() - ageMs;
        return new ProducerRecord<>(topic, partition, timestampMs, key, value, List.of());
    }

    private void note(
            int partition, Value value, long invokedNs, @Nullable RecordMetadata metadata, @Nullable Throwable error) {
        boolean written = error == null && metadata != null;
        if (written) {
            acknowledgedOf[partition]++;
            onAcknowledged.accept(partition, value);
        }
        long offset = metadata == null ? RecordMetadata.UNKNOWN_OFFSET : metadata.offset();
        endOf[partition] = Math.max(endOf[partition], offset + 1);
        boolean guaranteed = written && acks == Acks.ALL;
        if (guaranteed) {
            records.onAcknowledged(new TopicPartition(topic, partition), value, offset, invokedNs);
        }
        if (!checked) {
            return;
        }
        Outcome outcome = guaranteed ? Outcome.OK : isNeverSent(error) ? Outcome.FAIL : Outcome.UNKNOWN;
        if (guaranteed && offset >= 0) {
            invariants.onAcknowledged(new TopicPartition(topic, partition), offset);
        }
        history.add(new Write(
                partition,
                value,
                acks == Acks.ALL,
                invokedNs,
                nowNs(),
                outcome,
                guaranteed ? offset : RecordMetadata.UNKNOWN_OFFSET));
    }

    private static boolean isNeverSent(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException wrapped ? wrapped.getCause() : error;
        return cause instanceof ProduceException refused
                && switch (refused.reason()) {
                    case BUFFER_FULL, NO_METADATA, SERIALIZATION -> true;
                    // A broker may have written the record before max.message.bytes was lowered, and refuse the retry.
                    case TOO_LARGE -> refused.errorCode() == null;
                    case TIMED_OUT, REFUSED, ABORTED, FENCED, CLOSED -> false;
                };
    }

    private long nowNs() {
        return process.timeline().nowNs();
    }
}
