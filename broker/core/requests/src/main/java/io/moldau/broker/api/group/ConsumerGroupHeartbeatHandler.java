package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.coordinator.group.consumer.HeartbeatCall;
import io.moldau.broker.coordinator.group.consumer.MemberClient;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.runtime.Loop;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Passes the heartbeats of members with {@code group.protocol=consumer} to their coordinator (KIP-848). While the
 * feature is off, every client gets the error of Kafka 3.9 on ZooKeeper.
 */
public final class ConsumerGroupHeartbeatHandler implements PermittingHandler<ConsumerGroupHeartbeatRequest, String> {
    private final GroupCalls calls;
    private final ConsumerPorts consumers;

    public ConsumerGroupHeartbeatHandler(GroupCalls calls, ConsumerPorts consumers) {
        this.calls = calls;
        this.consumers = consumers;
    }

    @Override
    public String permit(Access access, Request request, ConsumerGroupHeartbeatRequest message) {
        consumers.requireOn();
        access.require(Permission.READ_GROUP, message.groupId());
        List<String> topics = message.subscribedTopicNames();
        if (topics != null
                && !access.denied(Permission.DESCRIBE_TOPIC, topics, topic -> topic)
                        .isEmpty()) {
            throw new ApiException(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
        return message.groupId();
    }

    @Override
    public void handle(Request request, ConsumerGroupHeartbeatRequest message, String group) {
        Access access = request.access();

        HeartbeatCall call = new HeartbeatCall(
                message, new Client(GroupCalls.caller(request), access, request.peer(), request.connectionEnded()));
        call.check(consumers.settings().apply(group));
        calls.call(
                group,
                shard -> shard.consumer().heartbeat(call, request::respond),
                error -> request.respond(HeartbeatCall.refusal(error, null)));
    }

    private record Client(GroupCaller caller, Access access, InetSocketAddress peer, BooleanSupplier connectionEnded)
            implements MemberClient {
        @Override
        public void describable(List<String> topics, Loop loop, Consumer<List<String>> then) {
            access.decide(
                    loop,
                    decided -> topics.stream()
                            .filter(topic -> decided.allowsQuietly(Permission.DESCRIBE_TOPIC, topic))
                            .toList(),
                    then);
        }

        @Override
        public boolean lacksDecisions() {
            return access.hasFailed();
        }

        @Override
        public boolean hasRightsOf(MemberClient earlier) {
            return earlier instanceof Client client && access.decidesLike(client.access);
        }

        @Override
        public boolean isConnected() {
            return !connectionEnded.getAsBoolean();
        }
    }

    @Override
    public ApiMessage failure(ConsumerGroupHeartbeatRequest message, ApiException error) {
        return HeartbeatCall.refusal(error.error(), error.getMessage());
    }
}
