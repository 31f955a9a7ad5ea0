package io.moldau.broker.api.produce;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.AppendReply;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.TransactionCheck;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles Produce. Stateless. */
public final class ProduceHandler implements PermittingHandler<ProduceRequest, ProduceRules> {

    private static final short ALL = -1;

    /** From this version on, producers know TRANSACTION_ABORTABLE, after which they need not close (KIP-890). */
    private static final int KNOWS_ABORTABLE_SINCE = 11;

    /** From this version on, partitions become part of a transaction with its first batch (KIP-890). */
    private static final int ADDS_PARTITIONS_SINCE = 12;

    private static final Uuid[] BY_NAME = {};

    private final Partitions partitions;
    private final Supplier<MetadataImage> cluster;
    private final TransactionVerifier transactions;

    /**
     * @param cluster the cluster's metadata, which names the leaders of partitions that other brokers lead; called on
     *     any loop
     * @param transactions verifies with the coordinators that a partition is part of a producer's transaction
     */
    public ProduceHandler(Partitions partitions, Supplier<MetadataImage> cluster, TransactionVerifier transactions) {
        this.partitions = partitions;
        this.cluster = cluster;
        this.transactions = transactions;
    }

    @Override
    public boolean keepsFrame() {
        return true;
    }

    /** {@inheritDoc} A batch is appended while earlier ones still wait for followers. */
    @Override
    public boolean isPipelined() {
        return true;
    }

    @Override
    public ProduceRules permit(Access access, Request request, ProduceRequest body) {
        return ProduceRules.of(request.header().apiVersion(), body, cluster.get(), access);
    }

    @Override
    public void handle(Request request, ProduceRequest body, ProduceRules rules) {
        boolean byId = request.header().apiVersion() >= TopicProduceData.TOPIC_ID_SINCE;
        if (byId && lacksTopicIds(body)) {
            request.disconnect("the controller gives topics no ids, so the producer has to negotiate an older version");
            return;
        }
        int count = 0;
        for (TopicProduceData topic : body.topicData()) {
            count += topic.partitionData().size();
        }
        List<TopicPartition> ids = new ArrayList<>(count);
        List<ByteBuf> batches = new ArrayList<>(count);
        Uuid[] topicIds = byId ? new Uuid[count] : BY_NAME;
        for (TopicProduceData topic : body.topicData()) {
            String name = byId ? rules.cluster().nameOf(topic.topicId()) : topic.name();
            for (PartitionProduceData partition : topic.partitionData()) {
                if (byId) {
                    topicIds[ids.size()] = topic.topicId();
                }
                ids.add(new TopicPartition(name, partition.index()));
                batches.add(
                        partition.records() instanceof MemoryRecords records
                                ? records.buffer()
                                : Unpooled.EMPTY_BUFFER);
            }
        }
        ProduceResponder answer = new ProduceResponder(request, body, ids, cluster);
        Gather<AppendReply> replies = new Gather<>(request.loop(), ids.size(), answer::send);

        AtomicInteger inUse = new AtomicInteger(ids.size());
        Runnable released = () -> {
            if (inUse.decrementAndGet() == 0 && body.acks() == ALL) {
                // The logs have the records. While the request waits for followers, it must not hold memory that their
                // fetches need.
                request.loop().run(() -> {
                    request.releaseFrame();
                    request.parked();
                });
            }
        };
        partitions.forEach(
                ids,
                (shard, index) -> append(
                        request,
                        shard,
                        ids.get(index),
                        byId ? topicIds[index] : Uuid.ZERO,
                        batches.get(index),
                        body,
                        rules,
                        released,
                        reply -> replies.put(index, reply)));
    }

    /** A Kafka broker with a protocol below 2.8 has become the controller since the producer connected. */
    private boolean lacksTopicIds(ProduceRequest body) {
        return !body.topicData().isEmpty()
                && body.topicData().get(0).topicId().equals(Uuid.ZERO)
                && cluster.get().topics().values().stream()
                        .anyMatch(topic -> topic.id().equals(Uuid.ZERO));
    }

    /** @param topicId zero if the request names topics */
    private void append(
            Request request,
            PartitionShard shard,
            TopicPartition id,
            Uuid topicId,
            ByteBuf batch,
            ProduceRequest body,
            ProduceRules rules,
            Runnable released,
            Consumer<AppendReply> reply) {
        AppendReply refusal = rules.refuse(id.topic(), batch);
        if (refusal != null) {
            released.run();
            reply.accept(refusal);
            return;
        }
        long started = request.quotas().startWork();
        try {
            TransactionCheck check =
                    check(id, body.transactionalId(), request.header().apiVersion());
            Partition partition = shard.require(id);
            Uuid ofLog = partition.log().topicId();
            if (!topicId.equals(Uuid.ZERO) && ofLog != null && !ofLog.equals(topicId)) {
                throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID, "the log belongs to another topic of this name");
            }
            partition.appends().append(batch.nioBuffer(), body.acks(), body.timeoutMs(), check, released, reply);
        } catch (RuntimeException e) {
            released.run();
            ApiException error = request.errorOf(e);
            reply.accept(AppendReply.failed(error.error(), error.getMessage()));
        } finally {
            request.quotas().endWork(started);
        }
    }

    private TransactionCheck check(TopicPartition id, @Nullable String transactionalId, int version) {
        return transactionalId == null
                ? (producerId, epoch, answered) -> answered.accept(ErrorCode.INVALID_TXN_STATE)
                : transactions.check(
                        transactionalId, version >= ADDS_PARTITIONS_SINCE, version >= KNOWS_ABORTABLE_SINCE, id);
    }
}
