package io.moldau.broker.api.share;

import io.moldau.broker.network.Request;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.broker.share.ShareShard;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The acknowledgements of one request: checks their form, and passes them to the loops of their partitions, all at once.
 * Filled on the connection's loop, and run on the session's.
 */
final class AcknowledgeOperation {
    /** The answer for one partition. */
    record Result(ErrorCode error, @Nullable String message) {
        static final Result CONFIRMED = new Result(ErrorCode.NONE, null);
    }

    private final Map<TopicIdPartition, List<Acknowledgement>> batches = new LinkedHashMap<>();
    private final boolean mayRenew;
    private boolean isEmpty = true;

    AcknowledgeOperation(boolean mayRenew) {
        this.mayRenew = mayRenew;
    }

    /** Adds a partition that the request names, with or without acknowledgements. */
    void name(TopicIdPartition id) {
        batches.putIfAbsent(id, new ArrayList<>());
    }

    void add(TopicIdPartition id, long firstOffset, long lastOffset, List<Byte> types) {
        byte[] packed = new byte[types.size()];
        for (int i = 0; i < packed.length; i++) {
            packed[i] = types.get(i);
        }
        batches.computeIfAbsent(id, first -> new ArrayList<>())
                .add(new Acknowledgement(firstOffset, lastOffset, packed));
        isEmpty = false;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    Stream<TopicIdPartition> partitions() {
        return batches.keySet().stream();
    }

    /** Applies them; {@code done} runs on {@code loop}, now or later, when each is stored or has failed. */
    void run(
            Request request,
            Loop loop,
            ShareMember member,
            ReadableTopics topics,
            DeliveryPorts ports,
            Consumer<Map<TopicIdPartition, Result>> done) {
        Map<TopicIdPartition, Result> results = new LinkedHashMap<>();
        List<TopicIdPartition> valid = new ArrayList<>();
        batches.forEach((id, ofPartition) -> {
            ErrorCode refusal = topics.refusal(id);
            Result defect = refusal == ErrorCode.UNKNOWN_TOPIC_ID ? null : defectOf(ofPartition);
            if (defect != null) {
                results.put(id, defect);
            } else if (refusal != ErrorCode.NONE) {
                results.put(id, new Result(refusal, null));
            } else if (!ofPartition.isEmpty()) {
                valid.add(id);
            }
        });
        if (!valid.isEmpty()) {
            // As in Kafka, a partition without acknowledgements is answered only beside one that has some.
            batches.keySet().forEach(id -> results.putIfAbsent(id, Result.CONFIRMED));
        }
        Gather.<TopicIdPartition, Result>each(
                loop, valid, (id, answer) -> apply(request, member, id, topics.named(id), ports, answer), answers -> {
                    Set<String> named = new HashSet<>();
                    Set<String> failed = new HashSet<>();
                    for (int i = 0; i < answers.size(); i++) {
                        String topic = topics.image().nameOf(valid.get(i).topicId());
                        results.put(valid.get(i), answers.get(i));
                        named.add(topic);
                        if (answers.get(i).error() != ErrorCode.NONE) {
                            failed.add(topic);
                        }
                    }
                    ports.count(TopicMetric.SHARE_ACKNOWLEDGEMENTS, named);
                    ports.count(TopicMetric.FAILED_SHARE_ACKNOWLEDGEMENTS, failed);
                    // A share partition answers in the middle of its own work, and what follows may fetch from it.
                    loop.execute(() -> done.accept(results));
                });
    }

    private void apply(
            Request request,
            ShareMember member,
            TopicIdPartition id,
            TopicPartition partition,
            DeliveryPorts ports,
            Consumer<Result> done) {
        ShareShard shard = ports.shards().apply(partition);
        List<Acknowledgement> ofPartition = batches.getOrDefault(id, List.of());
        request.on(shard.loop()).run(() -> {
            long started = request.quotas().startWork();
            try {
                shard.acknowledge(
                        member.keyOf(id),
                        partition,
                        member.id(),
                        ofPartition,
                        (error, message) -> done.accept(new Result(error, message)));
            } finally {
                request.quotas().endWork(started);
            }
        });
    }

    private @Nullable Result defectOf(List<Acknowledgement> ofPartition) {
        long previous = -1;
        boolean repeats = false;
        for (Acknowledgement batch : ofPartition) {
            int count = batch.types().length;
            if (batch.firstOffset() > batch.lastOffset() || batch.firstOffset() < previous) {
                return invalid("the offsets of acknowledgements must ascend from 0");
            } else if (count == 0 || (count > 1 && batch.lastOffset() - batch.firstOffset() != count - 1)) {
                return invalid("a batch of acknowledgements has one type, or one for each offset");
            }
            for (byte type : batch.types()) {
                if (type < Acknowledgement.GAP || type > Acknowledgement.RENEW) {
                    return invalid("no acknowledgement has the type " + type);
                } else if (type == Acknowledgement.RENEW && !mayRenew) {
                    return invalid("only a request with isRenewAck may renew locks");
                }
            }
            repeats |= previous >= 0 && batch.firstOffset() == previous;
            previous = batch.lastOffset();
        }
        // Kafka notices this overlap only when it applies the second batch.
        return repeats ? new Result(ErrorCode.INVALID_RECORD_STATE, "an offset is acknowledged twice") : null;
    }

    private static Result invalid(String message) {
        return new Result(ErrorCode.INVALID_REQUEST, message);
    }
}
