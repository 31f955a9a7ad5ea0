package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends decisions to the brokers, after they were stored and applied. Lives on the controller's loop. */
public final class Publisher {

    private static final Logger LOG = LoggerFactory.getLogger(Publisher.class);

    private static final Listener NONE = new Listener() {
        @Override
        public void onRefused(BrokerRegistration broker) {}

        @Override
        public void onReplicaResponse(BrokerRegistration broker, LeaderAndIsrResponse response) {}

        @Override
        public void onReplicaResponse(BrokerRegistration broker, StopReplicaResponse response) {}
    };

    private final BrokerChannel channel;
    private final String brokerListener;
    private Listener listener = NONE;
    private long sequence;

    /** For each live broker, the number of its first UpdateMetadata since it last counted as dead. */
    private final Map<Integer, Long> firstSequences = new HashMap<>();

    /** Receives, on the controller's loop, answers of brokers and refused connections. */
    public interface Listener {

        /** A broker refuses connections. */
        void onRefused(BrokerRegistration broker);

        /** A broker answered LeaderAndIsr, possibly with errors for single replicas. */
        void onReplicaResponse(BrokerRegistration broker, LeaderAndIsrResponse response);

        /** A broker answered StopReplica with deletion, possibly with errors for single replicas. */
        void onReplicaResponse(BrokerRegistration broker, StopReplicaResponse response);
    }

    /** @param brokerListener the inter-broker listener */
    public Publisher(BrokerChannel channel, String brokerListener) {
        this.channel = channel;
        this.brokerListener = brokerListener;
    }

    /** Begins to send for a controller, which receives the answers. */
    public void open(Listener toNotify) {
        listener = toNotify;
    }

    /** Sends a delta to every broker that it concerns; {@code image} is the one after it. */
    public void publish(ClusterImage image, ClusterDelta delta) {
        channel.connect(image.brokers().values(), listener::onRefused);
        firstSequences.keySet().retainAll(image.brokers().keySet());
        for (BrokerUpdates.Message message : BrokerUpdates.of(image, delta, brokerListener)) {
            channel.send(
                    message.broker().id(),
                    numbered(message.broker(), message.request()),
                    response -> onResponse(message.broker(), response));
        }
    }

    /**
     * A copy of UpdateMetadata on a connection that was given up may arrive after its successors, and its list of live
     * brokers has no epoch. A broker that has counted as dead keeps its registration, so only its first number tells it
     * that it has missed requests. Kafka's brokers skip both fields.
     */
    private ApiMessage numbered(BrokerRegistration to, ApiMessage request) {
        return request instanceof UpdateMetadataRequest update
                ? UpdateMetadataRequest.builder()
                        .controllerId(update.controllerId())
                        .controllerEpoch(update.controllerEpoch())
                        .brokerEpoch(update.brokerEpoch())
                        .topicStates(update.topicStates())
                        .liveBrokers(update.liveBrokers())
                        .sequence(++sequence)
                        .firstSequence(firstSequences.computeIfAbsent(to.id(), first -> sequence))
                        .build()
                : request;
    }

    /** Sends nothing more; requests that wait are dropped, because the next controller sends the whole state. */
    public void close() {
        listener = NONE;
        channel.connect(List.of(), listener::onRefused);
    }

    /** Checks whether a broker accepts connections, without a request. */
    public void probe(BrokerRegistration broker, Consumer<BrokerChannel.ProbeResult> onResult) {
        channel.probe(broker, onResult);
    }

    /**
     * Sends a request that changes nothing, and that Kafka's brokers know as well.
     *
     * @param image as it was published last
     * @param onAlive runs if the process that has made this registration answers
     */
    public void ping(ClusterImage image, BrokerRegistration broker, Runnable onAlive) {
        ApiMessage request = new BrokerMessages(image, brokerListener).updateMetadata(broker, List.of());
        channel.send(broker.id(), numbered(broker, request), response -> {
            if (((UpdateMetadataResponse) response).errorCode() == ErrorCode.NONE.code()) {
                onAlive.run();
            }
        });
    }

    /**
     * Stops a broker's replicas of a topic, then deletes them.
     *
     * @param done receives true when all of them are deleted
     */
    public void deleteReplicas(
            ClusterImage image, BrokerRegistration broker, TopicImage topic, Consumer<Boolean> done) {
        BrokerMessages messages = new BrokerMessages(image, brokerListener);
        channel.send(broker.id(), messages.deleteReplicas(broker, topic, false), response -> {});
        channel.send(broker.id(), messages.deleteReplicas(broker, topic, true), response -> {
            StopReplicaResponse stopped = (StopReplicaResponse) response;
            listener.onReplicaResponse(broker, stopped);
            done.accept(stopped.errorCode() == ErrorCode.NONE.code()
                    && stopped.partitionErrors().stream()
                            .allMatch(error -> error.errorCode() == ErrorCode.NONE.code()));
        });
    }

    /**
     * Asks a broker where the logs of some of its replicas end.
     *
     * @param image as it was published last: the broker has taken the roles in it when it answers
     */
    public void describeLogEnds(
            ClusterImage image,
            BrokerRegistration broker,
            Collection<TopicPartition> partitions,
            Consumer<DescribeLogEndsResponse> callback) {
        channel.send(
                broker.id(),
                new BrokerMessages(image, brokerListener).describeLogEnds(broker, partitions),
                response -> callback.accept((DescribeLogEndsResponse) response));
    }

    /** A broker that knows a newer controller answers with an error; this controller finds out by itself. */
    private void onResponse(BrokerRegistration broker, ApiMessage response) {
        short error = ErrorCode.NONE.code();
        if (response instanceof LeaderAndIsrResponse leaderAndIsr) {
            error = leaderAndIsr.errorCode();
            listener.onReplicaResponse(broker, leaderAndIsr);
        } else if (response instanceof UpdateMetadataResponse updateMetadata) {
            error = updateMetadata.errorCode();
        }
        if (error != ErrorCode.NONE.code()) {
            LOG.warn(
                    "broker {} answered {} with {}",
                    broker.id(),
                    response instanceof LeaderAndIsrResponse ? "LeaderAndIsr" : "UpdateMetadata",
                    ErrorCode.of(error));
        }
    }
}
