package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeResponse;
import io.moldau.protocol.message.ShareAcknowledgeResponse.LeaderIdAndEpoch;
import io.moldau.protocol.message.ShareAcknowledgeResponse.NodeEndpoint;
import io.moldau.protocol.message.ShareAcknowledgeResponse.PartitionData;
import io.moldau.protocol.message.ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Handles ShareAcknowledge. It does not wait for a fetch of its session, except to close it. */
public final class ShareAcknowledgeHandler implements PermittingHandler<ShareAcknowledgeRequest, ShareMember> {
    private final DeliveryPorts ports;

    public ShareAcknowledgeHandler(DeliveryPorts ports) {
        this.ports = ports;
    }

    @Override
    public ShareMember permit(Access access, Request request, ShareAcknowledgeRequest body) {
        return ports.admit(access, body.groupId(), body.memberId());
    }

    @Override
    public void handle(Request request, ShareAcknowledgeRequest body, ShareMember member) {

        if (body.shareSessionEpoch() == ShareSession.OPENING) {
            throw new ApiException(ErrorCode.INVALID_SHARE_SESSION_EPOCH, "only a fetch can open a share session");
        }
        ShareSession session = ports.sessions().require(member);
        AcknowledgeOperation operation = operationOf(body);
        Loop loop = request.on(session.loop);
        Consumer<Map<TopicIdPartition, AcknowledgeOperation.Result>> finish = results -> {
            Runnable respond = () -> request.respond(response(request, member, results));
            if (body.shareSessionEpoch() == ShareSession.FINAL) {
                session.close(() -> loop.run(respond));
            } else {
                respond.run();
            }
        };
        Consumer<ReadableTopics> acknowledge = topics -> operation.run(request, loop, member, topics, ports, finish);
        loop.run(() -> {
            session.admit(body.shareSessionEpoch());
            ReadableTopics.decide(request, loop, ports.image().get(), operation::partitions, acknowledge);
        });
        request.parked();
    }

    private static AcknowledgeOperation operationOf(ShareAcknowledgeRequest body) {
        var operation = new AcknowledgeOperation(body.isRenewAck());
        for (ShareAcknowledgeRequest.AcknowledgeTopic topic : body.topics()) {
            for (ShareAcknowledgeRequest.AcknowledgePartition partition : topic.partitions()) {
                var id = new TopicIdPartition(topic.topicId(), partition.partitionIndex());
                operation.name(id);
                partition
                        .acknowledgementBatches()
                        .forEach(batch ->
                                operation.add(id, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()));
            }
        }
        return operation;
    }

    private ShareAcknowledgeResponse response(
            Request request, ShareMember member, Map<TopicIdPartition, AcknowledgeOperation.Result> results) {
        var leaders = new CurrentLeaders(ports.image().get(), request.listener());
        Map<Uuid, List<PartitionData>> byTopic = new LinkedHashMap<>();
        results.forEach((id, result) -> byTopic.computeIfAbsent(id.topicId(), first -> new ArrayList<>())
                .add(new PartitionData(
                        id.partition(),
                        result.error().code(),
                        result.message(),
                        leaders.of(id, result.error(), LeaderIdAndEpoch::new))));
        List<ShareAcknowledgeTopicResponse> topics = new ArrayList<>();
        byTopic.forEach((topic, partitions) -> topics.add(new ShareAcknowledgeTopicResponse(topic, partitions)));
        return ShareAcknowledgeResponse.builder()
                .acquisitionLockTimeoutMs(ports.lockDurationMs(member))
                .responses(topics)
                .nodeEndpoints(
                        leaders.nodes(node -> new NodeEndpoint(node.id(), node.host(), node.port(), node.rack())))
                .build();
    }
}
