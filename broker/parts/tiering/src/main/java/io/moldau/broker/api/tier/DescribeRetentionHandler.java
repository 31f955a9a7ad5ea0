package io.moldau.broker.api.tier;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.records.PartitionCalls;
import io.moldau.broker.api.records.PartitionCalls.Call;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.SegmentRetention;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.tier.watch.TierRetention;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeRetentionRequest;
import io.moldau.protocol.message.DescribeRetentionRequest.RetentionTopic;
import io.moldau.protocol.message.DescribeRetentionResponse;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionPartitionResult;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionTopicResult;
import io.moldau.protocol.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Answers DescribeRetention: why each segment of a partition is still on disk or in the bucket, and when it goes. Any
 * replica can answer. An API of Moldau's own, for its command line. Stateless.
 */
public final class DescribeRetentionHandler implements PermittingHandler<DescribeRetentionRequest, Set<String>> {

    private final Partitions partitions;
    private final Clock clock;

    public DescribeRetentionHandler(Partitions partitions, Clock clock) {
        this.partitions = partitions;
        this.clock = clock;
    }

    @Override
    public Set<String> permit(Access access, Request request, DescribeRetentionRequest body) {
        return access.denied(Permission.DESCRIBE_TOPIC, body.topics(), RetentionTopic::name);
    }

    @Override
    public void handle(Request request, DescribeRetentionRequest body, Set<String> denied) {
        List<Call<Asked>> calls = new ArrayList<>();
        for (RetentionTopic topic : body.topics()) {
            for (int partition : topic.partitions()) {
                calls.add(new Call<>(new TopicPartition(topic.name(), partition), new Asked(partition)));
            }
        }

        new PartitionCalls<Asked, RetentionPartitionResult>(
                        denied,
                        (partition, asked) -> result(partition.log(), asked, body.tiersOnly()),
                        (asked, error) -> failure(asked.partition, error))
                .runOneByOne(
                        partitions,
                        request,
                        calls,
                        (shard, call, ready) -> {
                            Partition partition = body.tiersOnly() ? null : shard.find(call.partition());
                            if (partition == null) {
                                ready.run();
                            } else {
                                TierRetention.readRemote(partition.log(), clock.wallMs(), remote -> {
                                    call.input().remote = remote;
                                    ready.run();
                                });
                            }
                        },
                        results -> request.respond(response(body, results)));
    }

    /** A partition of the request, with what the bucket has said about it. On the partition's loop. */
    private static final class Asked {
        final int partition;
        List<SegmentRetention> remote = List.of();

        Asked(int partition) {
            this.partition = partition;
        }
    }

    private RetentionPartitionResult result(Log log, Asked asked, boolean tiersOnly) {
        return RetentionPartitionResult.builder()
                .partition(asked.partition)
                .tiers(TierRetention.tiers(log))
                .segments(tiersOnly ? List.of() : TierRetention.explain(log, asked.remote, clock.wallMs()))
                .build();
    }

    private static RetentionPartitionResult failure(int partition, ApiException error) {
        return RetentionPartitionResult.builder()
                .partition(partition)
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }

    private static DescribeRetentionResponse response(
            DescribeRetentionRequest body, List<RetentionPartitionResult> results) {
        return new DescribeRetentionResponse(PartitionCalls.byTopic(
                body.topics(),
                topic -> topic.partitions().size(),
                results,
                (topic, own) -> new RetentionTopicResult(topic.name(), own)));
    }
}
