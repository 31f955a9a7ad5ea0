package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.FactText;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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

    /** The brokers that a new controller has asked for their digests, until it publishes the topics. */
    private final Map<Integer, CatchUp> awaitingTopics = new HashMap<>();

    /** What the brokers that left last may still hold. Only one image is kept, since a broker may never return. */
    private @Nullable ClusterImage beforeDeparture;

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

    /**
     * Sends a delta to every broker that it concerns; it leads from {@code before} to {@code image}.
     *
     * @param fact from which all changed states follow, or null
     * @param digest of {@code image}
     */
    public void publish(
            ClusterImage before,
            ClusterDelta delta,
            ClusterImage image,
            @Nullable BrokerFact fact,
            TopicDigest digest) {
        channel.connect(image.brokers().values(), listener::onRefused);
        firstSequences.keySet().retainAll(image.brokers().keySet());
        if (image.controllerEpoch() != before.controllerEpoch()) {
            // The first delta has no topics, so the question says all that is new.
            image.brokers().values().forEach(broker -> awaitingTopics.put(broker.id(), askForDigest(image, broker)));
            return;
        }
        Map<Integer, CatchUp> catchUps =
                awaitingTopics.isEmpty() ? catchUpReturned(before, image) : catchUpAll(delta, image);
        // No broker knows enough to derive the offline replicas.
        if (fact != null && image.offline().isEmpty()) {
            sendFact(image, FactText.encode(fact), digest.sums(), catchUps);
        }
        for (BrokerUpdates.Message message : BrokerUpdates.of(image, delta, brokerListener)) {
            BrokerRegistration broker = message.broker();
            ApiMessage request = numbered(broker, message.request());
            CatchUp catchUp = catchUps.get(broker.id());
            channel.send(
                    broker.id(),
                    catchUp == null ? request : catchUp.shorten(request),
                    response -> onResponse(broker, response));
        }
        if (!image.brokers().keySet().containsAll(before.brokers().keySet())) {
            beforeDeparture = before;
        }
    }

    /** The ordinary requests follow, for a broker that cannot derive them. The controller's own broker needs no fact: its requests cross no network. */
    private void sendFact(ClusterImage image, String fact, List<Long> digest, Map<Integer, CatchUp> catchUps) {
        BrokerMessages messages = new BrokerMessages(image, brokerListener);
        for (BrokerRegistration broker : image.brokers().values()) {
            if (broker.id() != image.controllerId()) {
                CatchUp catchUp = catchUps.computeIfAbsent(broker.id(), id -> new CatchUp(channel, id));
                UpdateMetadataRequest request = withNumber(broker, messages.updateMetadata(broker, List.of()))
                        .fact(fact)
                        .digestAfterFact(digest)
                        .build();
                channel.send(broker.id(), request, response -> {
                    if (((UpdateMetadataResponse) response).hasDerived()) {
                        catchUp.onDerived();
                    }
                    onResponse(broker, response);
                });
            }
        }
    }

    /** The brokers may hold the topics as this controller has found them, before its elections. */
    private Map<Integer, CatchUp> catchUpAll(ClusterDelta delta, ClusterImage image) {
        List<TopicImage> found = new ArrayList<>();
        for (ClusterChange change : delta.changes()) {
            if (change instanceof ClusterChange.TopicSet set) {
                found.add(set.topic());
            }
        }
        Difference difference = new Difference(found, image.deleting(), image);
        Map<Integer, CatchUp> catchUps = new HashMap<>();
        awaitingTopics.forEach((id, catchUp) -> catchUps.put(id, catchUp.beyond(difference)));
        return catchUps;
    }

    /** To be called when a new controller has published the topics, or found none: the brokers' digests grow old. */
    public void endTakeOver() {
        awaitingTopics.clear();
    }

    /** A broker that has kept its registration has kept its image. No digest covers offline replicas. */
    private Map<Integer, CatchUp> catchUpReturned(ClusterImage before, ClusterImage image) {
        ClusterImage left = beforeDeparture;
        if (left == null) {
            return new HashMap<>();
        }
        Map<Integer, CatchUp> catchUps = new HashMap<>();
        for (BrokerRegistration broker : image.brokers().values()) {
            BrokerRegistration earlier = left.brokers().get(broker.id());
            boolean hasReturned = !before.isLive(broker.id()) && earlier != null && earlier.epoch() == broker.epoch();
            if (hasReturned && broker.isMoldau() && image.offline().isEmpty()) {
                Difference difference = new Difference(left.topics().values(), left.deleting(), image);
                CatchUp catchUp = askForDigest(image, broker);
                catchUps.put(broker.id(), catchUp.beyond(difference));
            }
        }
        if (image.brokers().keySet().containsAll(left.brokers().keySet())) {
            beforeDeparture = null;
        }
        return catchUps;
    }

    /** Sends the controller and the live brokers. Kafka's brokers, and those of releases up to 0.8.0, answer without a digest. */
    private CatchUp askForDigest(ClusterImage image, BrokerRegistration broker) {
        CatchUp catchUp = new CatchUp(channel, broker.id());
        UpdateMetadataRequest request = new BrokerMessages(image, brokerListener).updateMetadata(broker, List.of());
        channel.send(broker.id(), withNumber(broker, request).wantsDigest(true).build(), response -> {
            catchUp.onAnswer((UpdateMetadataResponse) response);
            onResponse(broker, response);
        });
        return catchUp;
    }

    /**
     * A copy of UpdateMetadata on a connection that was given up may arrive after its successors, and its list of live
     * brokers has no epoch. A broker that has counted as dead keeps its registration, so only its first number tells it
     * that it has missed requests. Kafka's brokers skip both fields.
     */
    private ApiMessage numbered(BrokerRegistration to, ApiMessage request) {
        return request instanceof UpdateMetadataRequest update
                ? withNumber(to, update).build()
                : request;
    }

    private UpdateMetadataRequest.Builder withNumber(BrokerRegistration to, UpdateMetadataRequest request) {
        return BrokerMessages.copyOf(request)
                .sequence(++sequence)
                .firstSequence(firstSequences.computeIfAbsent(to.id(), first -> sequence));
    }

    /** Sends nothing more; requests that wait are dropped, because the next controller sends all that a broker lacks. */
    public void close() {
        listener = NONE;
        awaitingTopics.clear();
        beforeDeparture = null;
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
