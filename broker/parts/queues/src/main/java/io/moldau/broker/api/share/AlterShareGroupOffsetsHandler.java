package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.group.share.ShareOffsets.Reset;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.AlterShareGroupOffsetsResponse;
import io.moldau.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Resets the start offsets of a share group without members (KIP-932). Stateless. */
public final class AlterShareGroupOffsetsHandler
        implements PermittingHandler<AlterShareGroupOffsetsRequest, Set<String>> {
    private final GroupCalls calls;
    private final ShareGroupPorts ports;

    public AlterShareGroupOffsetsHandler(GroupCalls calls, ShareGroupPorts ports) {
        this.calls = calls;
        this.ports = ports;
    }

    @Override
    public Set<String> permit(Access access, Request request, AlterShareGroupOffsetsRequest message) {
        ports.requireOn();
        access.require(Permission.READ_GROUP, message.groupId());
        return access.denied(Permission.READ_TOPIC, message.topics(), AlterShareGroupOffsetsRequestTopic::topicName);
    }

    @Override
    public void handle(Request request, AlterShareGroupOffsetsRequest message, Set<String> denied) {

        MetadataImage image = ports.completeImage();
        // Of a partition that is named twice, the last offset counts.
        Map<TopicPartition, Reset> resets = new LinkedHashMap<>();
        List<AlterShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
        for (AlterShareGroupOffsetsRequestTopic topic : message.topics()) {
            String name = topic.topicName();
            TopicMetadata known = denied.contains(name) ? null : image.topic(name);
            Uuid id = known == null ? Uuid.ZERO : known.id();
            List<AlterShareGroupOffsetsResponsePartition> partitions = new ArrayList<>();
            for (AlterShareGroupOffsetsRequestPartition partition : topic.partitions()) {
                int index = partition.partitionIndex();
                if (denied.contains(name)) {
                    partitions.add(refused(index, new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED)));
                } else if (known == null || known.partition(index) == null) {
                    partitions.add(refused(index, new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)));
                } else if (partition.startOffset() < ShareState.UNSET) {
                    partitions.add(refused(
                            index,
                            new ApiException(
                                    ErrorCode.INVALID_REQUEST,
                                    "the start offset " + partition.startOffset() + " is below -1")));
                } else {
                    resets.put(new TopicPartition(name, index), new Reset(name, id, index, partition.startOffset()));
                    partitions.add(new AlterShareGroupOffsetsResponsePartition(index, ErrorCode.NONE.code(), null));
                }
            }
            topics.add(new AlterShareGroupOffsetsResponseTopic(name, id, partitions));
        }
        AlterShareGroupOffsetsResponse response =
                AlterShareGroupOffsetsResponse.builder().responses(topics).build();
        calls.callMembers(
                message.groupId(),
                shard -> ShareGroups.of(shard)
                        .offsets()
                        .reset(
                                message.groupId(),
                                List.copyOf(resets.values()),
                                error -> request.respond(error == null ? response : failure(message, error))),
                error -> request.respond(failure(message, new ApiException(error))));
    }

    private static AlterShareGroupOffsetsResponsePartition refused(int partition, ApiException error) {
        return new AlterShareGroupOffsetsResponsePartition(
                partition, error.error().code(), error.getMessage());
    }

    @Override
    public ApiMessage failure(AlterShareGroupOffsetsRequest message, ApiException error) {
        return AlterShareGroupOffsetsResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
