package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.DeleteShareGroupOffsetsResponse;
import io.moldau.protocol.message.DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic;
import io.moldau.protocol.wire.Uuid;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Deletes what a share group without members knows of topics (KIP-932). Stateless. */
public final class DeleteShareGroupOffsetsHandler
        implements PermittingHandler<DeleteShareGroupOffsetsRequest, Set<String>> {
    private final GroupCalls calls;
    private final ShareGroupPorts ports;

    public DeleteShareGroupOffsetsHandler(GroupCalls calls, ShareGroupPorts ports) {
        this.calls = calls;
        this.ports = ports;
    }

    @Override
    public Set<String> permit(Access access, Request request, DeleteShareGroupOffsetsRequest message) {
        ports.requireOn();
        access.require(Permission.DELETE_GROUP, message.groupId());
        return access.denied(Permission.READ_TOPIC, message.topics(), DeleteShareGroupOffsetsRequestTopic::topicName);
    }

    @Override
    public void handle(Request request, DeleteShareGroupOffsetsRequest message, Set<String> denied) {

        MetadataImage image = ports.completeImage();
        Map<String, Uuid> ids = new HashMap<>();
        for (DeleteShareGroupOffsetsRequestTopic topic : message.topics()) {
            TopicMetadata known = image.topic(topic.topicName());
            if (known != null && !denied.contains(known.name())) {
                ids.put(known.name(), known.id());
            }
        }
        Function<Set<Uuid>, ApiMessage> response = deleted -> DeleteShareGroupOffsetsResponse.builder()
                .responses(message.topics().stream()
                        .map(DeleteShareGroupOffsetsRequestTopic::topicName)
                        .distinct()
                        .map(name -> denied.contains(name)
                                ? refused(name, new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED))
                                : answer(name, ids.get(name), deleted))
                        .toList())
                .build();
        calls.callMembers(
                message.groupId(),
                shard -> ShareGroups.of(shard)
                        .offsets()
                        .delete(
                                message.groupId(),
                                Set.copyOf(ids.values()),
                                (deleted, error) -> request.respond(
                                        error == null ? response.apply(deleted) : failure(message, error))),
                error -> request.respond(failure(message, new ApiException(error))));
    }

    private static DeleteShareGroupOffsetsResponseTopic answer(String name, @Nullable Uuid id, Set<Uuid> deleted) {
        if (id == null) {
            return refused(name, new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        }
        return deleted.contains(id)
                ? new DeleteShareGroupOffsetsResponseTopic(name, id, ErrorCode.NONE.code(), null)
                : refused(
                        name,
                        new ApiException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the group has no offsets of this topic"));
    }

    private static DeleteShareGroupOffsetsResponseTopic refused(String name, ApiException error) {
        return new DeleteShareGroupOffsetsResponseTopic(
                name, Uuid.ZERO, error.error().code(), error.getMessage());
    }

    @Override
    public ApiMessage failure(DeleteShareGroupOffsetsRequest message, ApiException error) {
        return DeleteShareGroupOffsetsResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
