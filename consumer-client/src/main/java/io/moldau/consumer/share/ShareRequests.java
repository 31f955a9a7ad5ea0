package io.moldau.consumer.share;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.share.Acknowledgements.Run;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgePartition;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchRequest.FetchPartition;
import io.moldau.protocol.message.ShareFetchRequest.FetchTopic;
import io.moldau.protocol.message.ShareFetchRequest.ForgottenTopic;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Builds the requests of a member's share sessions. */
record ShareRequests(ShareConsumerConfig config, String memberId) {
    private static final byte BATCH_OPTIMIZED = 0;
    private static final byte RECORD_LIMIT = 1;

    /** @param named the partitions that join the session, and those with acknowledgements */
    ShareFetchRequest fetch(
            int epoch, Set<SharedPartition> named, Set<SharedPartition> forgotten, List<Acknowledgements> all) {
        ConsumerConfig consumer = config.consumer();
        Map<SharedPartition, List<Run>> runs = runs(all);
        return ShareFetchRequest.builder()
                .groupId(config.groupId())
                .memberId(memberId)
                .shareSessionEpoch(epoch)
                .maxWaitMs(consumer.fetchMaxWaitMs())
                .minBytes(consumer.fetchMinBytes())
                // A broker takes 0 for a request without a fetch; it returns a larger first batch anyway.
                .maxBytes(Math.max(1, consumer.fetchMaxBytes()))
                .maxRecords(consumer.maxPollRecords())
                .batchSize(consumer.maxPollRecords())
                .shareAcquireMode(config.recordLimit() ? RECORD_LIMIT : BATCH_OPTIMIZED)
                .topics(byTopic(
                        named,
                        FetchTopic::new,
                        partition -> new FetchPartition(
                                partition.name().partition(),
                                runs.getOrDefault(partition, List.of()).stream()
                                        .map(run -> new ShareFetchRequest.AcknowledgementBatch(
                                                run.first(), run.last(), List.of(run.type())))
                                        .toList())))
                .forgottenTopicsData(byTopic(
                        forgotten,
                        ForgottenTopic::new,
                        partition -> partition.name().partition()))
                .build();
    }

    ShareAcknowledgeRequest acknowledge(int epoch, List<Acknowledgements> all) {
        Map<SharedPartition, List<Run>> runs = runs(all);
        return ShareAcknowledgeRequest.builder()
                .groupId(config.groupId())
                .memberId(memberId)
                .shareSessionEpoch(epoch)
                .isRenewAck(all.stream().anyMatch(Acknowledgements::renews))
                .topics(byTopic(
                        runs.keySet(),
                        AcknowledgeTopic::new,
                        partition -> new AcknowledgePartition(
                                partition.name().partition(),
                                runs.getOrDefault(partition, List.of()).stream()
                                        .map(run -> new ShareAcknowledgeRequest.AcknowledgementBatch(
                                                run.first(), run.last(), List.of(run.type())))
                                        .toList())))
                .build();
    }

    private static Map<SharedPartition, List<Run>> runs(List<Acknowledgements> all) {
        Map<SharedPartition, List<Run>> runs = new LinkedHashMap<>();
        all.forEach(some -> runs.computeIfAbsent(some.lease().partition(), any -> new ArrayList<>())
                .addAll(some.runs()));
        return runs;
    }

    private static <T, P> List<T> byTopic(
            Set<SharedPartition> partitions, BiFunction<Uuid, List<P>, T> topic, Function<SharedPartition, P> row) {
        Map<Uuid, List<P>> rows = new LinkedHashMap<>();
        partitions.forEach(partition -> rows.computeIfAbsent(partition.topicId(), id -> new ArrayList<>())
                .add(row.apply(partition)));
        return rows.entrySet().stream()
                .map(entry -> topic.apply(entry.getKey(), entry.getValue()))
                .toList();
    }
}
