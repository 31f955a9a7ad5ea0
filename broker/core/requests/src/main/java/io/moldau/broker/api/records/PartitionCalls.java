package io.moldau.broker.api.records;

import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * Runs a call on each of many partitions, each on its own loop, and collects the results in order. For requests that
 * name partitions and expect one result for each.
 *
 * @param <I> the input of one partition's call
 * @param <O> its result
 */
public final class PartitionCalls<I, O> {

    /** The call for one partition. */
    public record Call<I>(TopicPartition partition, I input) {}

    /** What precedes the call on one partition. */
    public interface Preparation<I> {
        /** On the partition's loop; runs {@code ready} there, once. */
        void run(PartitionShard shard, Call<I> call, Runnable ready);
    }

    private final Set<String> deniedTopics;
    private final BiFunction<Partition, I, O> work;
    private final BiFunction<I, ApiException, O> failure;

    /**
     * @param deniedTopics the topics for which the client is not authorised, whether or not they exist
     * @param work runs on the partition's loop; may throw {@link ApiException}
     * @param failure the result for a partition that is not on this broker or whose work threw
     */
    public PartitionCalls(
            Set<String> deniedTopics, BiFunction<Partition, I, O> work, BiFunction<I, ApiException, O> failure) {
        this.deniedTopics = deniedTopics;
        this.work = work;
        this.failure = failure;
    }

    /**
     * Visits every loop that has work, once.
     *
     * @param request the request that is being answered
     * @param done receives the results in the order of the calls, on the request's loop
     */
    public void run(Partitions partitions, Request request, List<Call<I>> calls, Consumer<List<O>> done) {
        Gather<O> gather = new Gather<>(request.loop(), calls.size(), done);
        partitions.forEach(
                calls.stream().map(Call::partition).toList(),
                (shard, index) -> gather.put(index, answer(request, shard, calls.get(index))));
    }

    /** Like {@link #run}, for work that may take long: each loop can run other tasks between two partitions. */
    void runOneByOne(Partitions partitions, Request request, List<Call<I>> calls, Consumer<List<O>> done) {
        runOneByOne(partitions, request, calls, (shard, call, ready) -> ready.run(), done);
    }

    /** The same with a step before each call that the client may make. */
    public void runOneByOne(
            Partitions partitions,
            Request request,
            List<Call<I>> calls,
            Preparation<I> preparation,
            Consumer<List<O>> done) {
        Gather<O> gather = new Gather<>(request.loop(), calls.size(), done);
        for (PartitionShard shard : partitions.shards()) {
            Queue<Integer> indexes = new ArrayDeque<>();
            for (int i = 0; i < calls.size(); i++) {
                if (partitions.shardOf(calls.get(i).partition()) == shard) {
                    indexes.add(i);
                }
            }
            runNext(request, shard, indexes, calls, preparation, gather);
        }
    }

    private void runNext(
            Request request,
            PartitionShard shard,
            Queue<Integer> indexes,
            List<Call<I>> calls,
            Preparation<I> preparation,
            Gather<O> gather) {
        Integer index = indexes.poll();
        if (index != null) {
            Call<I> call = calls.get(index);
            Runnable ready = () -> {
                gather.put(index, answer(request, shard, call));
                runNext(request, shard, indexes, calls, preparation, gather);
            };
            shard.loop()
                    .execute(
                            deniedTopics.contains(call.partition().topic())
                                    ? ready
                                    : () -> preparation.run(shard, call, ready));
        }
    }

    /**
     * Divides the results of a request among its topics, which name the partitions in the same order.
     *
     * @param partitionsOf how many partitions a topic of the request has
     * @param response makes the response for a topic from its results
     */
    public static <T, O, R> List<R> byTopic(
            List<T> topics, ToIntFunction<T> partitionsOf, List<O> results, BiFunction<T, List<O>, R> response) {
        List<R> responses = new ArrayList<>(topics.size());
        int next = 0;
        for (T topic : topics) {
            int end = next + partitionsOf.applyAsInt(topic);
            responses.add(response.apply(topic, results.subList(next, end)));
            next = end;
        }
        return responses;
    }

    private O answer(Request request, PartitionShard shard, Call<I> call) {
        if (deniedTopics.contains(call.partition().topic())) {
            return failure.apply(call.input(), new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
        }
        long started = request.quotas().startWork();
        try {
            Partition partition = shard.require(call.partition());
            return partition.visit(() -> work.apply(partition, call.input()));
        } catch (RuntimeException e) {
            return failure.apply(call.input(), request.errorOf(e));
        } finally {
            request.quotas().endWork(started);
        }
    }
}
