package io.moldau.producer;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.runtime.SimLoop;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in memory whose responses take {@link #LATENCY_MS} of virtual time. A test injects faults with {@link
 * #onProduce}, which decides about each part of a request before it is written.
 */
final class FakeCluster implements Cluster {
    static final long LATENCY_MS = 2;

    /** The fate of one batch. */
    sealed interface Fate {}

    /** The leader handles the batch normally. */
    record Serve() implements Fate {}

    /** The leader returns this error without looking at the batch. */
    record Refuse(ErrorCode error) implements Fate {}

    /** The leader writes the batch but returns this error. */
    record WriteButAnswer(ErrorCode error) implements Fate {}

    /** The request is lost. */
    record LoseRequest() implements Fate {}

    /** The leader writes the batch, but the response is lost. */
    record LoseAnswer() implements Fate {}

    /** The response is late. */
    record Delay(long ms) implements Fate {}

    private final SimLoop loop;
    private final Map<String, Integer> topics = new HashMap<>();
    private final Map<TopicPartition, FakeLog> logs = new HashMap<>();
    private final Map<TopicPartition, Integer> leaders = new HashMap<>();
    private final Set<String> refreshing = new HashSet<>();
    private final Map<String, ErrorCode> refusals = new HashMap<>();
    final List<List<PartitionData>> requests = new ArrayList<>();

    /** The producer's own array of each batch that it has sent. */
    final List<byte[]> sentArrays = new ArrayList<>();

    final List<Integer> inFlightSeen = new ArrayList<>();
    Function<PartitionData, Fate> onProduce = part -> new Serve();
    Function<Integer, IdOutcome> onInitProducerId = attempt -> new Assigned(1_000 + attempt, (short) 0);
    int maxBatchBytes = 1 << 20;
    boolean acksNothing;
    int refreshes;
    int idRequests;
    boolean closed;
    private int inFlight;
    private Consumer<String> onRefused = reason -> {};
    private Runnable listener = () -> {};

    FakeCluster(SimLoop loop) {
        this.loop = loop;
    }

    /** Creates a topic; the producer sees it in its next metadata. */
    void createTopic(String topic, int partitions) {
        topics.put(topic, partitions);
    }

    void refuseTopic(String topic, ErrorCode error) {
        refusals.put(topic, error);
        loop.execute(listener);
    }

    void setLeader(TopicPartition partition, int leader) {
        leaders.put(partition, leader);
        loop.execute(listener);
    }

    FakeLog log(String topic, int partition) {
        return logs.computeIfAbsent(new TopicPartition(topic, partition), name -> new FakeLog(maxBatchBytes));
    }

    @Override
    public int partitionCount(String topic) {
        int count = topics.getOrDefault(topic, 0);
        if (count == 0) {
            refresh(topic);
        }
        return count;
    }

    @Override
    public @Nullable ErrorCode refusal(String topic) {
        return refusals.get(topic);
    }

    @Override
    public int leader(TopicPartition partition) {
        return leaders.getOrDefault(partition, partition.partition() % 2);
    }

    @Override
    public void refresh(String topic) {
        refreshes++;
        if (refreshing.add(topic)) {
            loop.schedule(10 * LATENCY_MS, () -> {
                refreshing.remove(topic);
                listener.run();
            });
        }
    }

    @Override
    public void onMetadata(Runnable newListener) {
        listener = newListener;
    }

    @Override
    public void onAuthenticationFailure(Consumer<String> newListener) {
        onRefused = newListener;
    }

    void refuseAuthentication(String reason) {
        loop.execute(() -> onRefused.accept(reason));
    }

    @Override
    public void produce(int leader, List<PartitionData> parts, Consumer<Outcome> done) {
        requests.add(parts);
        inFlightSeen.add(++inFlight);
        // Copies the bytes at the time of sending, because the sender may change its buffers later.
        List<PartitionData> copies = new ArrayList<>();
        for (PartitionData part : parts) {
            sentArrays.add(part.batch().array());
            byte[] bytes = new byte[part.batch().remaining()];
            part.batch().get(part.batch().position(), bytes);
            copies.add(new PartitionData(part.partition(), ByteBuffer.wrap(bytes)));
        }
        loop.schedule(LATENCY_MS, () -> arrive(copies, done));
    }

    private void arrive(List<PartitionData> parts, Consumer<Outcome> done) {
        List<PartitionResponse> answers = new ArrayList<>();
        boolean lost = false;
        long delayMs = LATENCY_MS;
        for (PartitionData part : parts) {
            Fate fate = onProduce.apply(part);
            lost |= fate instanceof LoseRequest || fate instanceof LoseAnswer;
            delayMs += fate instanceof Delay delay ? delay.ms() : 0;
            ErrorCode error = ErrorCode.NETWORK_EXCEPTION;
            long baseOffset = -1;
            if (fate instanceof Refuse refuse) {
                error = refuse.error();
            } else if (!(fate instanceof LoseRequest)) {
                FakeLog.Result result = log(
                                part.partition().topic(), part.partition().partition())
                        .append(part.batch());
                error = result.error();
                baseOffset = result.baseOffset();
                if (fate instanceof WriteButAnswer answer && error == ErrorCode.NONE) {
                    error = answer.error();
                }
            }
            answers.add(new PartitionResponse(part.partition(), error, baseOffset, -1, null));
        }
        Outcome outcome = lost ? new Lost("cut") : acksNothing ? new SentWithoutAcks() : new Responded(answers);
        loop.schedule(delayMs, () -> {
            inFlight--;
            done.accept(outcome);
        });
    }

    @Override
    public void initProducerId(Consumer<IdOutcome> done) {
        int attempt = idRequests++;
        loop.schedule(LATENCY_MS, () -> done.accept(onInitProducerId.apply(attempt)));
    }

    @Override
    public void close() {
        closed = true;
    }
}
