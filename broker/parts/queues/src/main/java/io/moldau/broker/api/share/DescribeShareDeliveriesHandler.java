package io.moldau.broker.api.share;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.share.ShareShard;
import io.moldau.broker.share.ShareStatus;
import io.moldau.protocol.message.DescribeShareDeliveriesRequest;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse.DeliveredPartition;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse.OldestDelivery;
import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.Locale;

/**
 * Says what this broker is delivering to a share group, and which record holds each partition up. An API of Moldau's own,
 * for its command line.
 */
public record DescribeShareDeliveriesHandler(List<ShareShard> shards, Clock clock)
        implements PermittingHandler<DescribeShareDeliveriesRequest, String> {

    @Override
    public String permit(Access access, Request request, DescribeShareDeliveriesRequest message) {
        access.require(Permission.DESCRIBE_GROUP, message.groupId());
        return message.groupId();
    }

    @Override
    public void handle(Request request, DescribeShareDeliveriesRequest message, String group) {

        ShareStatus.gather(
                shards,
                group::equals,
                request.loop(),
                all -> request.respondWith(decided -> DescribeShareDeliveriesResponse.builder()
                        .partitions(all.stream()
                                .filter(status -> decided.allowsQuietly(
                                        Permission.DESCRIBE_TOPIC, status.id().topic()))
                                .map(this::described)
                                .toList())
                        .build()));
    }

    private DeliveredPartition described(ShareStatus status) {
        ShareStatus.Head head = status.head();
        long nowMs = clock.wallMs();
        return new DeliveredPartition(
                status.id().topic(),
                status.id().partition(),
                status.locks(),
                status.lockLimit(),
                head == null
                        ? null
                        : new OldestDelivery(
                                head.offset(),
                                head.state().name().toLowerCase(Locale.ROOT),
                                head.deliveryCount(),
                                head.member(),
                                Math.max(0, nowMs - head.sinceMs()),
                                head.untilMs() < 0 ? -1 : Math.max(0, head.untilMs() - nowMs)));
    }
}
