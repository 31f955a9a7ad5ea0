package io.moldau.sim.plant;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.message.JoinGroupRequest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Bugs of the consumer protocol that give a partition two owners. */
public final class MisleadsMembers {
    private MisleadsMembers() {}

    /** The coordinator takes every heartbeat for the confirmation of a revocation. */
    public static Plant confirmingAtOnce() {
        return new FrameEditor(ApiKey.CONSUMER_GROUP_HEARTBEAT) {
            @Override
            ApiMessage editRequest(String from, String to, ApiMessage request) {
                return Rows.with((ConsumerGroupHeartbeatRequest) request, "topicPartitions", List.of());
            }
        };
    }

    /** A member gets partition 0 with any other of a topic, whoever holds it. */
    public static Plant handingOutHeldPartitions() {
        return new FrameEditor(ApiKey.CONSUMER_GROUP_HEARTBEAT) {
            @Override
            ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
                var heartbeat = (ConsumerGroupHeartbeatResponse) response;
                return heartbeat.assignment() == null
                        ? response
                        : Rows.with(
                                heartbeat,
                                "assignment",
                                new ConsumerGroupHeartbeatResponse.Assignment(
                                        heartbeat.assignment().topicPartitions().stream()
                                                .map(topic -> Rows.with(
                                                        topic,
                                                        "partitions",
                                                        Stream.concat(Stream.of(0), topic.partitions().stream())
                                                                .distinct()
                                                                .toList()))
                                                .toList()));
            }
        };
    }

    /** The coordinator overlooks what a cooperative classic member has kept. */
    public static Plant overlookingOwnedPartitions() {
        return new FrameEditor(ApiKey.JOIN_GROUP) {
            @Override
            ApiMessage editRequest(String from, String to, ApiMessage request) {
                var join = (JoinGroupRequest) request;
                return Rows.with(
                        join,
                        "protocols",
                        join.protocols().stream()
                                .map(protocol -> Rows.with(protocol, "metadata", withoutOwned(protocol.metadata())))
                                .toList());
            }
        };
    }

    private static byte[] withoutOwned(byte[] subscription) {
        ByteBuffer bytes = ByteBuffer.wrap(subscription);
        return Versioned.write(
                Rows.with(Versioned.read(bytes, ConsumerProtocolSubscription::read), "ownedPartitions", List.of()),
                Versioned.version(bytes));
    }
}
