package io.moldau.compat.script;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddOffsetsToTxnRequest;
import io.moldau.protocol.message.AddOffsetsToTxnResponse;
import io.moldau.protocol.message.EndTxnRequest;
import io.moldau.protocol.message.EndTxnResponse;
import io.moldau.protocol.message.InitProducerIdRequest;
import io.moldau.protocol.message.InitProducerIdResponse;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.message.TxnOffsetCommitRequest;
import io.moldau.protocol.message.TxnOffsetCommitResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Commits, fetches and deletes offsets; the option {@code of} names the partitions. */
final class OffsetRequests {
    private final Play play;
    private @Nullable InitProducerIdResponse producer;

    OffsetRequests(Play play) {
        this.play = play;
    }

    String commit(Member member, Step step) throws IOException {
        var request = OffsetCommitRequest.builder()
                .groupId(play.group(step))
                .generationIdOrMemberEpoch(epoch(member, step))
                .memberId(play.memberId(member, step))
                .groupInstanceId(step.nullable("instance", member.instanceId))
                .topics(Answers.byTopic(
                        partitions(member, step),
                        (topic, numbers) -> OffsetCommitRequest.OffsetCommitRequestTopic.builder()
                                .name(topic)
                                .topicId(play.stage().id(topic))
                                .partitions(numbers.stream()
                                        .map(number -> OffsetCommitRequest.OffsetCommitRequestPartition.builder()
                                                .partitionIndex(number)
                                                .committedOffset(step.number("offset", 1))
                                                .build())
                                        .toList())
                                .build()))
                .build();
        return Answers.errors(member.wire.call(request, step.number("v", 9), OffsetCommitResponse::read));
    }

    /** In the scenario's one transaction, which stays open until {@code EndTxn}. */
    String commitInTransaction(Member member, Step step) throws IOException {
        String group = play.group(step);
        InitProducerIdResponse ids = producer;
        if (ids == null) {
            var init = InitProducerIdRequest.builder().transactionalId(group).transactionTimeoutMs(600_000);
            ids = member.wire.call(init.build(), 4, InitProducerIdResponse::read);
            if (ids.errorCode() != 0) {
                return "InitProducerId " + Answers.errors(ids);
            }
            producer = ids;
        }
        var add = new AddOffsetsToTxnRequest(group, ids.producerId(), ids.producerEpoch(), group);
        var added = member.wire.call(add, 3, AddOffsetsToTxnResponse::read);
        if (added.errorCode() != 0) {
            return "AddOffsetsToTxn " + Answers.errors(added);
        }
        var request = TxnOffsetCommitRequest.builder()
                .transactionalId(group)
                .groupId(group)
                .producerId(ids.producerId())
                .producerEpoch(ids.producerEpoch())
                .generationId(epoch(member, step))
                .memberId(play.memberId(member, step))
                .groupInstanceId(step.nullable("instance", member.instanceId))
                .topics(Answers.byTopic(
                        partitions(member, step),
                        (topic, numbers) -> TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic.builder()
                                .name(topic)
                                .partitions(numbers.stream()
                                        .map(number -> TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition.builder()
                                                .partitionIndex(number)
                                                .committedOffset(step.number("offset", 1))
                                                .build())
                                        .toList())
                                .build()))
                .build();
        return Answers.errors(member.wire.call(request, step.number("v", 4), TxnOffsetCommitResponse::read));
    }

    String endTransaction(Wire wire, Step step) throws IOException {
        var ids = Objects.requireNonNull(producer);
        var request = new EndTxnRequest(
                play.group(step),
                ids.producerId(),
                ids.producerEpoch(),
                step.arguments().contains("commit"));
        return Answers.errors(wire.call(request, 3, EndTxnResponse::read));
    }

    /** Without {@code of}, all offsets. Tells how many partitions have each offset or error. */
    String fetch(Member member, Step step) throws IOException {
        var group = OffsetFetchRequest.OffsetFetchRequestGroup.builder()
                .groupId(play.group(step))
                .memberId(step.nullable("id", member.name.isEmpty() ? null : member.id))
                .memberEpoch(epoch(member, step))
                .topics(
                        step.has("of")
                                ? Answers.byTopic(
                                        partitions(member, step),
                                        (topic, numbers) -> OffsetFetchRequest.OffsetFetchRequestTopics.builder()
                                                .name(topic)
                                                .partitionIndexes(numbers)
                                                .build())
                                : null)
                .build();
        var request = OffsetFetchRequest.builder().groups(List.of(group)).requireStable(step.has("stable"));
        var response = member.wire
                .call(request.build(), step.number("v", 9), OffsetFetchResponse::read)
                .groups()
                .get(0);
        Map<String, Integer> counts = new TreeMap<>();
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                Object outcome =
                        partition.errorCode() == 0 ? partition.committedOffset() : Answers.error(partition.errorCode());
                counts.merge(topic.name() + " at " + outcome, 1, Integer::sum);
            }
        }
        return Answers.error(response.errorCode()) + " " + counts;
    }

    String delete(Member member, Step step) throws IOException {
        var request = new OffsetDeleteRequest(
                play.group(step),
                Answers.byTopic(
                        partitions(member, step),
                        (topic, numbers) -> new OffsetDeleteRequest.OffsetDeleteRequestTopic(
                                topic,
                                numbers.stream()
                                        .map(OffsetDeleteRequest.OffsetDeleteRequestPartition::new)
                                        .toList())));
        var response = member.wire.call(request, 0, OffsetDeleteResponse::read);
        return Answers.error(response.errorCode())
                + response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> "; " + topic.name() + " " + Answers.error(partition.errorCode())))
                        .sorted()
                        .collect(Collectors.joining());
    }

    private static int epoch(Member member, Step step) {
        return member.epochOf(step, member.name.isEmpty() ? -1 : member.epoch);
    }

    private static Set<TopicPartition> partitions(Member member, Step step) {
        return member.partitions(step.text("of", member.assigned.isEmpty() ? "six:0" : "assigned"));
    }
}
