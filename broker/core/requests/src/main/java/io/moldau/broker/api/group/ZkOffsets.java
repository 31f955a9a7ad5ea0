package io.moldau.broker.api.group;

import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.ConsumerOffsetNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets of version 0 of OffsetCommit and OffsetFetch. They lie in the metadata store, where the consumers of Kafka
 * 0.8 keep theirs, and are separate from those of the coordinators: any broker serves them, and they never expire.
 * Stateless; any thread may call, and the callbacks run at once or on the store's loop.
 */
public final class ZkOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(ZkOffsets.class);

    /** Other brokers may create the same nodes at the same time. */
    private static final int MAX_CREATIONS = 3;

    /** The offset of a partition, or −1 with the reason. */
    record Found(long offset, ErrorCode error) {

        /** Kafka gives this error also for a partition that exists and has no offset. */
        static final Found UNKNOWN = failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);

        static Found failed(ErrorCode error) {
            return new Found(-1, error);
        }
    }

    private final MetadataStore store;
    private final Loop storeLoop;
    private final int maxMetadataLength;

    /** @param maxMetadataLength in characters */
    public ZkOffsets(MetadataStore store, Loop storeLoop, int maxMetadataLength) {
        this.store = store;
        this.storeLoop = storeLoop;
        this.maxMetadataLength = maxMetadataLength;
    }

    /** Whether an offset may be committed with this metadata, which is not stored. */
    boolean admits(@Nullable String metadata) {
        return metadata == null || metadata.length() <= maxMetadataLength;
    }

    /** Stores offsets of partitions that exist. After an error some of them may be stored. */
    void commit(String group, Map<TopicPartition, Long> offsets, Consumer<ErrorCode> done) {
        if (!ConsumerOffsetNode.isStorable(group)) {
            done.accept(ErrorCode.INVALID_GROUP_ID);
            return;
        }
        List<StoreOp> writes = new ArrayList<>(offsets.size());
        offsets.forEach((partition, offset) -> writes.add(StoreOp.set(
                ConsumerOffsetNode.path(group, partition), ConsumerOffsetNode.encode(offset), StoreOp.ANY_VERSION)));
        storeLoop.run(() -> writeAll(TransactionSize.split(writes).iterator(), done));
    }

    private void writeAll(Iterator<List<StoreOp>> transactions, Consumer<ErrorCode> done) {
        if (!transactions.hasNext()) {
            done.accept(ErrorCode.NONE);
            return;
        }
        List<StoreOp> writes = transactions.next();
        write(writes, writes, MAX_CREATIONS, outcome -> {
            if (outcome.isDone()) {
                writeAll(transactions, done);
            } else {
                done.accept(errorOf(outcome));
            }
        });
    }

    /** @param attempt {@code writes}, with a creation in place of each whose node was missing */
    private void write(List<StoreOp> writes, List<StoreOp> attempt, int creationsLeft, Consumer<Outcome<?>> done) {
        store.commit(attempt, outcome -> {
            if (creationsLeft > 0
                    && (outcome.failedWith(StoreError.NO_NODE) || outcome.failedWith(StoreError.NODE_EXISTS))) {
                create(writes, creationsLeft - 1, done);
            } else {
                done.accept(outcome);
            }
        });
    }

    private void create(List<StoreOp> writes, int creationsLeft, Consumer<Outcome<?>> done) {
        List<String> paths = writes.stream().map(StoreOp::path).toList();
        StoreLayout.create(store, parentsOf(paths), created -> {
            if (!created.isDone()) {
                done.accept(created);
                return;
            }
            BulkRead.nodes(store, paths, present -> {
                if (!present.isDone()) {
                    done.accept(present);
                    return;
                }
                List<StoreOp> attempt = writes.stream()
                        .map(op -> present.value().containsKey(op.path())
                                ? op
                                : StoreOp.create(op.path(), ((StoreOp.SetData) op).data()))
                        .toList();
                write(writes, attempt, creationsLeft, done);
            });
        });
    }

    /** Each parent precedes its children. */
    private static List<String> parentsOf(List<String> paths) {
        Set<String> parents = new TreeSet<>();
        for (String path : paths) {
            String parent = StoreTree.parentOf(path);
            while (!parent.isEmpty() && parents.add(parent)) {
                parent = StoreTree.parentOf(parent);
            }
        }
        return List.copyOf(parents);
    }

    /**
     * Reads offsets of partitions that exist.
     *
     * @param done receives the result for each of them
     */
    void fetch(String group, Collection<TopicPartition> partitions, Consumer<Function<TopicPartition, Found>> done) {
        if (!ConsumerOffsetNode.isStorable(group)) {
            done.accept(partition -> Found.failed(ErrorCode.INVALID_GROUP_ID));
            return;
        }
        List<String> paths = partitions.stream()
                .map(partition -> ConsumerOffsetNode.path(group, partition))
                .toList();
        storeLoop.run(() -> BulkRead.nodes(store, paths, read -> {
            if (read.isDone()) {
                done.accept(partition -> decode(ConsumerOffsetNode.path(group, partition), read.value()));
            } else {
                Found failure = Found.failed(errorOf(read));
                done.accept(partition -> failure);
            }
        }));
    }

    private static Found decode(String path, Map<String, StoredNode> nodes) {
        StoredNode node = nodes.get(path);
        try {
            OptionalLong offset = node == null ? OptionalLong.empty() : ConsumerOffsetNode.decode(node.data());
            return offset.isPresent() ? new Found(offset.getAsLong(), ErrorCode.NONE) : Found.UNKNOWN;
        } catch (MalformedNodeException e) {
            LOG.warn("cannot read {}: {}", LogSafe.safe(path), e.getMessage());
            return Found.failed(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    /** The clients of Kafka 0.8 know COORDINATOR_NOT_AVAILABLE, and try again after it. */
    private static ErrorCode errorOf(Outcome<?> refusal) {
        if (refusal.error().filter(StoreError::isConnection).isPresent()) {
            return ErrorCode.COORDINATOR_NOT_AVAILABLE;
        }
        LOG.warn("the metadata store refuses the offsets of a group: {}", LogSafe.safe(refusal.toString()));
        return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
}
