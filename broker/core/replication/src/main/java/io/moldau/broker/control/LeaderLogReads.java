package io.moldau.broker.control;

import io.moldau.broker.partition.LeaderLog;
import io.moldau.config.HostPort;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.BrokerClient;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the logs of the leaders that the metadata store names, with ListOffsets and Fetch, which Kafka answers too. On
 * the controller loop; each partition loop has connections of its own.
 */
public final class LeaderLogReads implements LeaderLog.Source {
    /** Compares epochs (KIP-595), and needs no topic id. */
    private static final int FETCH_VERSION = 12;

    /** Checks the leader epoch. */
    private static final int LIST_OFFSETS_VERSION = 4;

    /** A leader refuses the fetches of a broker that is no follower. */
    private static final int ANY_REPLICA = -2;

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final int NO_EPOCH = -1;
    private static final int TIMEOUT_MS = 10_000;
    private static final int BUCKET_WAIT_MS = 5_000;

    private final int brokerId;
    private final MetadataStore store;
    private final Peers peers;
    private final Map<Loop, BrokerCalls> calls = new LinkedHashMap<>();
    private boolean closed;

    /** Opens no connection. */
    public LeaderLogReads(int brokerId, MetadataStore store, Peers peers) {
        this.brokerId = brokerId;
        this.store = store;
        this.peers = peers;
    }

    @Override
    public void find(TopicPartition partition, Loop owner, Consumer<@Nullable LeaderLog> done) {
        store.read(StorePaths.partitionState(partition.topic(), partition.partition()), read -> {
            Outcome<Optional<LeaderAndIsr>> stored =
                    read.map(found -> found.map(node -> PartitionStateNode.decode(partition, node)));
            LeaderAndIsr state = stored.isDone() ? stored.value().orElse(null) : null;
            HostPort address = state == null ? null : peers.addresses().apply(state.leader());
            if (state == null || address == null || state.leader() == brokerId || closed) {
                owner.execute(() -> done.accept(null));
                return;
            }
            BrokerCalls ofLoop = calls.computeIfAbsent(owner, loop -> new BrokerCalls(peers.on(loop)));
            owner.execute(() -> done.accept(new Leader(partition, state, ofLoop.client(state.leader(), address))));
        });
    }

    /** Closes the connections. */
    public void close() {
        closed = true;
        calls.forEach((loop, ofLoop) -> loop.execute(ofLoop::disconnect));
    }

    private record Page(List<LeaderLog.Batch> batches, long highWatermark, long orderedStart, boolean diverges) {}

    private final class Leader implements LeaderLog {
        private final TopicPartition partition;
        private final LeaderAndIsr state;
        private final BrokerClient client;

        Leader(TopicPartition partition, LeaderAndIsr state, BrokerClient client) {
            this.partition = partition;
            this.state = state;
            this.client = client;
        }

        @Override
        public int uncleanEpoch() {
            return state.uncleanEpoch();
        }

        @Override
        public int restartEpoch() {
            return state.restartEpoch();
        }

        @Override
        public List<Integer> isr() {
            return state.isr();
        }

        /** The order is read after the start, which retention may raise in between. */
        @Override
        public CompletableFuture<Bounds> bounds() {
            return offset(EARLIEST)
                    .thenCompose(start -> offset(LATEST)
                            .thenCompose(end -> fetch(end, NO_EPOCH, 0, 0)
                                    .thenApply(page -> new Bounds(start, page.orderedStart(), end))));
        }

        /** Only a read of the bucket is worth a wait, which holds up the connection. */
        @Override
        public CompletableFuture<List<Batch>> read(long offset, int maxBytes) {
            return fetch(offset, NO_EPOCH, maxBytes, 0)
                    .thenCompose(page -> page.batches().isEmpty() && offset < page.highWatermark()
                            ? fetch(offset, NO_EPOCH, maxBytes, BUCKET_WAIT_MS)
                            : CompletableFuture.completedFuture(page))
                    .thenApply(Page::batches);
        }

        @Override
        public CompletableFuture<Boolean> hasEpochUpTo(int epoch, long end) {
            return fetch(end, epoch, 0, 0).thenApply(page -> !page.diverges());
        }

        private CompletableFuture<Long> offset(long timestamp) {
            ListOffsetsPartition wanted = ListOffsetsPartition.builder()
                    .partitionIndex(partition.partition())
                    .currentLeaderEpoch(state.leaderEpoch())
                    .timestamp(timestamp)
                    .build();
            ListOffsetsRequest request = ListOffsetsRequest.builder()
                    .replicaId(brokerId)
                    .topics(List.of(new ListOffsetsTopic(partition.topic(), List.of(wanted))))
                    .build();
            return send(request, LIST_OFFSETS_VERSION, ListOffsetsResponse.class, response -> {
                var answer = response.topics().get(0).partitions().get(0);
                require(answer.errorCode());
                return answer.offset();
            });
        }

        private CompletableFuture<Page> fetch(long offset, int lastEpoch, int maxBytes, int maxWaitMs) {
            FetchPartition wanted = FetchPartition.builder()
                    .partition(partition.partition())
                    .currentLeaderEpoch(state.leaderEpoch())
                    .fetchOffset(offset)
                    .lastFetchedEpoch(lastEpoch)
                    .partitionMaxBytes(maxBytes)
                    .build();
            FetchRequest request = FetchRequest.builder()
                    .replicaId(ANY_REPLICA)
                    .fromRemovedReplica(true)
                    .maxWaitMs(maxWaitMs)
                    .minBytes(1)
                    .topics(List.of(FetchTopic.builder()
                            .topic(partition.topic())
                            .partitions(List.of(wanted))
                            .build()))
                    .build();
            return send(request, FETCH_VERSION, FetchResponse.class, this::page);
        }

        private Page page(FetchResponse response) {
            require(response.errorCode());
            if (response.responses().isEmpty()) {
                require(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
            }
            PartitionData data = response.responses().get(0).partitions().get(0);
            require(data.errorCode());
            List<Batch> batches = new ArrayList<>();
            if (data.records() instanceof MemoryRecords records) {
                for (var each = new RecordBatches(records.buffer().nioBuffer()); each.next(); ) {
                    if (!each.batch().isCrcValid()) {
                        require(ErrorCode.CORRUPT_MESSAGE.code());
                    }
                    batches.add(Batch.of(each.batch()));
                }
            }
            return new Page(
                    batches,
                    data.highWatermark(),
                    data.orderedStartOffset(),
                    data.divergingEpoch().endOffset() >= 0);
        }

        private void require(short code) {
            ErrorCode error = ErrorCode.of(code);
            if (error != ErrorCode.NONE) {
                throw new ApiException(error, "reading from broker " + state.leader() + " fails with " + error);
            }
        }

        /** @param read runs while the response's records are valid */
        private <R extends ApiMessage, T> CompletableFuture<T> send(
                ApiMessage request, int version, Class<R> type, Function<R, T> read) {
            var answered = new CompletableFuture<R>();
            CompletableFuture<T> result = answered.thenApply(read);
            RpcCallback<R> callback = BrokerCalls.callback(
                    answered::complete,
                    failure -> answered.completeExceptionally(new ApiException(
                            ErrorCode.NETWORK_EXCEPTION, "broker " + state.leader() + " does not answer: " + failure)));
            client.send(Call.of(request, type, TIMEOUT_MS, callback).withVersions(version, version));
            return result;
        }
    }
}
