package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupDescribeRequest;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;

/**
 * Refuses to describe groups in the terms of KIP-848, with the version and the error of Kafka 3.9 on ZooKeeper. On that
 * error admin clients ask again with DescribeGroups.
 */
public final class ConsumerGroupDescribeHandler implements ApiHandler<ConsumerGroupDescribeRequest> {

    @Override
    public ApiKey api() {
        return ApiKey.CONSUMER_GROUP_DESCRIBE;
    }

    @Override
    public int highestVersion() {
        return 0;
    }

    @Override
    public void handle(Request request, ConsumerGroupDescribeRequest message) {
        request.respond(ConsumerGroupDescribeResponse.builder()
                .groups(message.groupIds().stream()
                        .map(id -> DescribedGroup.builder()
                                .groupId(id)
                                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                                .build())
                        .toList())
                .build());
    }
}
