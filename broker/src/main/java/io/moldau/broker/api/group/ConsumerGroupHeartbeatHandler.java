package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;

/**
 * Refuses members with {@code group.protocol=consumer} (KIP-848), with the version and the error of Kafka 3.9 on
 * ZooKeeper.
 */
public final class ConsumerGroupHeartbeatHandler implements ApiHandler<ConsumerGroupHeartbeatRequest> {

    @Override
    public ApiKey api() {
        return ApiKey.CONSUMER_GROUP_HEARTBEAT;
    }

    @Override
    public int highestVersion() {
        return 0;
    }

    @Override
    public void handle(Request request, ConsumerGroupHeartbeatRequest message) {
        request.respond(ConsumerGroupHeartbeatResponse.builder()
                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                .build());
    }
}
