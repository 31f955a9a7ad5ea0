package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareFetchRequest;

/** Handles ShareFetch: checks the request, finds its session, and leaves the rest to a {@link ShareFetchCall}. */
public final class ShareFetchHandler implements PermittingHandler<ShareFetchRequest, ShareMember> {
    private final DeliveryPorts ports;
    private final int maxBytes;

    /** Puts at most {@code maxBytes} of records into a response, unless its first batch is larger. */
    public ShareFetchHandler(DeliveryPorts ports, int maxBytes) {
        this.ports = ports;
        this.maxBytes = maxBytes;
    }

    @Override
    public ShareMember permit(Access access, Request request, ShareFetchRequest body) {
        return ports.admit(access, body.groupId(), body.memberId());
    }

    @Override
    public void handle(Request request, ShareFetchRequest body, ShareMember member) {

        if (body.isRenewAck() && (body.maxBytes() | body.minBytes() | body.maxRecords() | body.maxWaitMs()) != 0) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "with isRenewAck, maxBytes, minBytes, maxRecords and maxWaitMs are 0");
        } else if (body.shareAcquireMode() < 0 || body.shareAcquireMode() > ShareFetchCall.RECORD_LIMIT) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "shareAcquireMode is 0 or 1");
        }
        AcknowledgeOperation acknowledgements = acknowledgementsOf(body);
        ShareSession session;
        if (body.shareSessionEpoch() != ShareSession.OPENING) {
            session = ports.sessions().require(member);
        } else if (acknowledgements.isEmpty()) {
            int maxSessions = ports.settings().apply(member.group()).maxSessions();
            session = ports.sessions().open(member, request, maxSessions);
        } else {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the fetch that opens a session cannot acknowledge");
        }
        if (session == null) {
            // A client asks again at once.
            request.loop().schedule(ShareFetchCall.waitMs(body), () -> {
                throw new ApiException(
                        ErrorCode.SHARE_SESSION_LIMIT_REACHED, "the broker is at group.share.max.share.sessions");
            });
        } else {
            int bytes = Math.min(
                    Math.min(body.maxBytes(), maxBytes), request.quotas().admitFetch());
            new ShareFetchCall(request, body, acknowledgements, bytes, session, ports).start();
        }
        request.parked();
    }

    private static AcknowledgeOperation acknowledgementsOf(ShareFetchRequest body) {
        var operation = new AcknowledgeOperation(body.isRenewAck());
        for (ShareFetchRequest.FetchTopic topic : body.topics()) {
            for (ShareFetchRequest.FetchPartition partition : topic.partitions()) {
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
}
