package io.moldau.broker.api.records;

import io.moldau.broker.api.Duplicates;
import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.records.PartitionCalls.Call;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Answers ListOffsets: the first and last offsets of a partition, and the first record at or after a timestamp.
 * Stateless.
 */
public final class ListOffsetsHandler implements PermittingHandler<ListOffsetsRequest, Set<String>> {

    /** The lowest special timestamp that a version knows; the others lie between it and −1. */
    private static long oldestSpecial(int version) {
        return version >= 11 ? -6 : version >= 9 ? -5 : version == 8 ? -4 : version == 7 ? -3 : -2;
    }

    /** The replica id of clients that query this replica whether or not it leads. */
    private static final int ANY_REPLICA = -2;

    /** The special timestamp for the record with the largest timestamp (KIP-734). */
    private static final long MAX_TIMESTAMP = -3;

    private static final int READ_COMMITTED = 1;

    /** For versions without a timeout: well before their clients give up the connection. */
    private static final int DEFAULT_TIMEOUT_MS = 10_000;

    private static final int MAX_TIMEOUT_MS = 60_000;

    /** Older versions have no error for an offset that is not available yet (KIP-207). */
    private static final int UNAVAILABLE_SINCE = 5;

    private record Query(ListOffsetsPartition partition, Reader reader, boolean duplicate, int version) {

        /** Whether the lookup has to read and decompress batches: for a timestamp, or for the largest timestamp. */
        boolean readsRecords() {
            return version >= ListOffsetsPartitionResponse.OFFSET_SINCE
                    && (partition.timestamp() >= 0 || partition.timestamp() == MAX_TIMESTAMP);
        }
    }

    private final Partitions partitions;
    private final Background readThreads;

    /** @param readThreads load into the page cache what a search by timestamp reads */
    public ListOffsetsHandler(Partitions partitions, Background readThreads) {
        this.readThreads = readThreads;
        this.partitions = partitions;
    }

    /** Kafka requires Describe of followers too: there, one with only ClusterAction never recovers from an out-of-range offset. */
    @Override
    public Set<String> permit(Access access, Request request, ListOffsetsRequest body) {
        return body.replicaId() >= 0 && access.allowsQuietly(Permission.CLUSTER_ACTION)
                ? Set.of()
                : access.denied(Permission.DESCRIBE_TOPIC, body.topics(), ListOffsetsTopic::name);
    }

    @Override
    public void handle(Request request, ListOffsetsRequest body, Set<String> denied) {
        Reader reader = reader(body);
        List<TopicPartition> ids = body.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())))
                .toList();
        Set<TopicPartition> duplicates = Duplicates.in(ids);
        List<Call<Query>> calls = new ArrayList<>(ids.size());
        for (ListOffsetsTopic topic : body.topics()) {
            for (ListOffsetsPartition partition : topic.partitions()) {
                TopicPartition id = ids.get(calls.size());
                calls.add(new Call<>(
                        id,
                        new Query(
                                partition,
                                reader,
                                duplicates.contains(id),
                                request.header().apiVersion())));
            }
        }

        var queries = new PartitionCalls<Query, CompletableFuture<ListOffsetsPartitionResponse>>(
                denied,
                (partition, query) ->
                        answer(partition, query).exceptionally(error -> failed(query, errorOf(request, error))),
                (query, error) -> CompletableFuture.completedFuture(failed(query, error.error())));
        Consumer<List<CompletableFuture<ListOffsetsPartitionResponse>>> respond =
                answers -> respond(request, body, calls, answers);
        if (calls.stream().anyMatch(call -> call.input().readsRecords())) {
            queries.runOneByOne(partitions, request, calls, this::load, respond);
        } else {
            queries.run(partitions, request, calls, respond);
        }
    }

    private static ErrorCode errorOf(Request request, Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        return cause instanceof RuntimeException known
                ? request.errorOf(known).error()
                : ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    /** Waits for the look-ups in the bucket, which all run at once. One that takes too long goes on, for the retry. */
    private static void respond(
            Request request,
            ListOffsetsRequest body,
            List<Call<Query>> calls,
            List<CompletableFuture<ListOffsetsPartitionResponse>> answers) {
        Runnable respond = () -> request.respond(response(
                body,
                IntStream.range(0, calls.size())
                        .mapToObj(i -> answers.get(i).isDone()
                                ? answers.get(i).join()
                                : failed(calls.get(i).input(), ErrorCode.REQUEST_TIMED_OUT))
                        .toList()));
        if (answers.stream().allMatch(CompletableFuture::isDone)) {
            respond.run();
            return;
        }
        request.parked();
        Loop loop = request.on(request.loop());
        Lifetime unanswered = new Lifetime();
        Runnable once = unanswered.bind(() -> {
            unanswered.end();
            respond.run();
        });
        Loop.Timer timer = loop.schedule(
                body.timeoutMs() > 0 ? Math.min(body.timeoutMs(), MAX_TIMEOUT_MS) : DEFAULT_TIMEOUT_MS, once);
        var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, error) -> loop.execute(() -> {
                    timer.cancel();
                    once.run();
                }));
    }

    /** The search follows even if the loading fails, and reports what is wrong. */
    private void load(PartitionShard shard, Call<Query> call, Runnable ready) {
        Partition partition = shard.find(call.partition());
        Runnable cold = partition == null || !call.input().readsRecords()
                ? null
                : partition.log().coldSearch(call.input().partition().timestamp());
        if (cold == null) {
            ready.run();
        } else {
            readThreads.run(
                    () -> {
                        cold.run();
                        return true;
                    },
                    shard.loop(),
                    (nothing, refused) -> ready.run());
        }
    }

    private static CompletableFuture<ListOffsetsPartitionResponse> answer(Partition partition, Query query) {
        check(query);
        ListOffsetsPartition requested = query.partition();
        if (query.version() < ListOffsetsPartitionResponse.OFFSET_SINCE) {
            return partition
                    .reads()
                    .lookUpSegments(query.reader(), requested.timestamp(), requested.maxNumOffsets())
                    .thenApply(offsets -> ListOffsetsPartitionResponse.builder()
                            .partitionIndex(requested.partitionIndex())
                            .oldStyleOffsets(offsets)
                            .build());
        }
        return partition
                .reads()
                .lookUpOffset(query.reader(), requested.timestamp(), requested.currentLeaderEpoch())
                .thenApply(offset -> found(query, offset));
    }

    private static Reader reader(ListOffsetsRequest body) {
        if (body.replicaId() >= 0) {
            return new Reader.Replica(body.replicaId(), -1);
        }
        return new Reader.Consumer("", body.replicaId() == ANY_REPLICA, body.isolationLevel() == READ_COMMITTED);
    }

    private static void check(Query query) {
        if (query.duplicate() && query.version() >= ListOffsetsPartitionResponse.OFFSET_SINCE) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "partition named twice");
        }
        if (query.partition().timestamp() < oldestSpecial(query.version())) {
            throw new ApiException(ErrorCode.UNSUPPORTED_VERSION);
        }
    }

    private static ListOffsetsPartitionResponse found(Query query, TimestampedOffset offset) {
        ListOffsetsPartitionResponse.Builder found = ListOffsetsPartitionResponse.builder()
                .partitionIndex(query.partition().partitionIndex())
                .timestamp(offset.timestamp())
                .offset(offset.offset());
        if (query.version() >= ListOffsetsPartitionResponse.LEADER_EPOCH_SINCE) {
            found.leaderEpoch(offset.leaderEpoch());
        }
        return found.build();
    }

    private static ListOffsetsPartitionResponse failed(Query query, ErrorCode error) {
        ErrorCode known = error == ErrorCode.OFFSET_NOT_AVAILABLE && query.version() < UNAVAILABLE_SINCE
                ? ErrorCode.LEADER_NOT_AVAILABLE
                : error;
        return ListOffsetsPartitionResponse.builder()
                .partitionIndex(query.partition().partitionIndex())
                .errorCode(known.code())
                .timestamp(-1)
                .offset(-1)
                .build();
    }

    private static ListOffsetsResponse response(ListOffsetsRequest body, List<ListOffsetsPartitionResponse> answers) {
        return ListOffsetsResponse.builder()
                .topics(PartitionCalls.byTopic(
                        body.topics(),
                        topic -> topic.partitions().size(),
                        answers,
                        (topic, own) -> new ListOffsetsTopicResponse(topic.name(), own)))
                .build();
    }
}
