package io.moldau.sim.client;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.consumer.Deserializers;
import io.moldau.consumer.WakeupException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.sim.World;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A client that reads all partitions of a topic from the beginning. */
public final class SimReader {

    /** Receives every record that a reader returns. */
    @FunctionalInterface
    public interface Sink {

        /** Takes a record; {@code pass} numbers the pass over the partitions that it belongs to. */
        void accept(int pass, ConsumerRecord<byte[], byte[]> record);
    }

    private static final Map<String, String> SETTINGS = Map.of(
            // An offset out of range is an error, not a reason to reset the position.
            "auto.offset.reset", "none", "request.timeout.ms", "3000", "metadata.max.age.ms", "2000");

    private static final int MAX_PAUSE_MS = 60;
    private static final int MAX_STEP_BACK = 30;
    private static final int FAR_BACK_IN = 4;

    /** More than there are clients. */
    private static final int NEXT_PASS = 1_000;

    private final SimLoop user;
    private final SimLoop waker;
    private final RandomGenerator chance;
    private final ReadRules rules;
    private final Sink sink;
    private final List<TopicPartition> partitions;
    private final Consumer<byte[], byte[]> consumer;

    /** A pass over the partitions ends when one of them is sought. */
    private int pass;

    private boolean restless;
    private boolean rewinding;

    /** Runs once, before the next poll. */
    private Runnable beforePoll = () -> {};

    /**
     * Does nothing before {@link #start}.
     *
     * @param id a number that is unique among the clients of this world
     * @param settings consumer settings besides those of every reader
     * @param rules which offset the consumer may return next
     */
    public SimReader(
            World world,
            SimProcess process,
            int id,
            String topic,
            int partitions,
            Map<String, String> settings,
            ReadRules rules,
            Sink sink) {
        this.pass = id;
        this.user = process.loop("user");
        this.waker = process.loop("waker");
        this.chance = process.newChance();
        this.rules = rules;
        this.sink = sink;
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        Map<String, String> all = new HashMap<>(SETTINGS);
        all.put("bootstrap.servers", world.bootstrap());
        all.putAll(settings);
        SimLoop loop = process.loop("consumer");
        this.consumer = Consumers.on(
                new ClientRuntime(
                        loop,
                        process.clock(),
                        world.network().transport(process.name(), process, List.of(loop)),
                        process.newChance(),
                        () -> {}),
                ConsumerConfig.of(all),
                Deserializers.bytes(),
                Deserializers.bytes());
        consumer.assign(this.partitions);
        consumer.seekToBeginning(this.partitions);
        this.partitions.forEach(partition -> rules.onSought(partition, 0));
    }

    /** The latest pass over the partitions; the only one unless the reader is {@link #restless}. */
    public int pass() {
        return pass;
    }

    /** Starts to read. */
    public SimReader start() {
        scheduleNext();
        return this;
    }

    /** Makes the consumer pause and resume partitions, seek back, wait and wake up, at random. */
    public SimReader restless() {
        restless = true;
        return this;
    }

    /** Makes a restless consumer now and then seek back to any offset, or to the beginning. */
    public SimReader rewinding() {
        rewinding = true;
        return this;
    }

    /** Makes the consumer read all partitions to the end. */
    public void calm() {
        restless = false;
        consumer.resume(partitions);
    }

    /**
     * Makes the consumer read one partition to the end while the others are paused, with fetched records that no poll
     * has returned.
     */
    public void readOnly(int partition) {
        TopicPartition only = partitions.get(partition);
        List<TopicPartition> others =
                partitions.stream().filter(other -> !other.equals(only)).toList();
        consumer.resume(List.of(only));
        // The consumer fetches between the two polls.
        beforePoll = () -> {
            others.forEach(this::seekBack);
            beforePoll = () -> consumer.pause(others);
        };
    }

    /** The offset after the last record that it returned. */
    public long nextOffset(int partition) {
        return rules.next(partitions.get(partition));
    }

    private void scheduleNext() {
        Loop.Timer unused = user.schedule(1 + chance.nextInt(MAX_PAUSE_MS), this::poll);
    }

    private void poll() {
        if (restless) {
            disturb(partitions.get(chance.nextInt(partitions.size())));
        }
        Runnable now = beforePoll;
        beforePoll = () -> {};
        now.run();
        try {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(waitMs()))) {
                rules.onRead(record.partition(), record.offset());
                sink.accept(pass, record);
            }
        } catch (WakeupException e) {
            // The next poll returns the same records.
        }
        scheduleNext();
    }

    /** A restless consumer often waits for records, as far as the simulation can have another waiting thread. */
    private int waitMs() {
        if (!restless || user.process().timeline().isWaiting() || chance.nextBoolean()) {
            return 0;
        }
        int waitMs = 1 + chance.nextInt(MAX_PAUSE_MS);
        if (chance.nextInt(4) == 0) {
            Loop.Timer unused = waker.schedule(chance.nextInt(waitMs), consumer::wakeup);
        }
        return waitMs;
    }

    private void disturb(TopicPartition partition) {
        switch (chance.nextInt(12)) {
            case 0 -> consumer.pause(List.of(partition));
            case 1 -> consumer.resume(partitions);
            case 2 -> consumer.wakeup();
            case 3 -> seekBack(partition);
            default -> {}
        }
    }

    private void seekBack(TopicPartition partition) {
        boolean far = rewinding && restless && chance.nextInt(FAR_BACK_IN) == 0;
        long steps = far ? chance.nextLong(2 * rules.next(partition) + 1) : chance.nextInt(MAX_STEP_BACK);
        long offset = Math.max(0, rules.next(partition) - steps);
        consumer.seek(partition, offset);
        rules.onSought(partition, offset);
        pass += NEXT_PASS;
    }
}
