package io.moldau.broker.metadata;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * This broker's copy of the cluster's metadata, as received from controllers. Any thread may read {@link #image} and
 * {@link #brokerEpoch}; everything else belongs to the loop on which the controller's requests arrive.
 */
public final class MetadataCache {

    /**
     * How long to wait, after a controller's first request, for one with topics; there may be none, if all are being
     * deleted.
     */
    private static final int TOPICS_TIMEOUT_MS = 10_000;

    private final Loop loop;
    private final List<Consumer<MetadataImage>> listeners = new ArrayList<>();
    private final List<Consumer<List<String>>> deletionListeners = new ArrayList<>();
    private final List<BiConsumer<UpdateMetadataRequest, MetadataImage>> updateListeners = new ArrayList<>();
    private final ImageWaiters waiters;
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private final AtomicLong topicsCreated = new AtomicLong();
    private boolean expectsTopics;
    private volatile long brokerEpoch = -1;

    /** The highest epoch of any controller whose request was applied. */
    private int controllerEpoch;

    /** The number of that controller's latest UpdateMetadata request; 0 if it numbers none, like Kafka's. */
    private long sequence;

    /** The number of its first request since it last counted this broker as dead; 0 likewise. */
    private long firstSequence;

    /** The version of the latest UpdateMetadata request, which shows the controller's inter-broker protocol. */
    private volatile int updateVersion = ApiKey.UPDATE_METADATA.highestVersion();

    public MetadataCache(Loop loop) {
        this.loop = loop;
        this.waiters = new ImageWaiters(loop);
    }

    /** The latest image of the cluster. Any thread. */
    public MetadataImage image() {
        return image;
    }

    /** A number that grows after the image has got a topic with a new name. Any thread. */
    public long topicsCreated() {
        return topicsCreated.get();
    }

    /**
     * Whether the controller sends topic ids. If it does not, other brokers cannot resolve one, whatever versions they
     * offer. Any thread.
     */
    public boolean hasTopicIds() {
        return updateVersion >= UpdateMetadataTopicState.TOPIC_ID_SINCE;
    }

    /** Whether the controller's protocol is below {@link io.moldau.config.InterBrokerProtocol#LOWEST}. Any thread. */
    public boolean isControllerTooOld() {
        return updateVersion < UpdateMetadataRequest.UpdateMetadataPartitionState.OFFLINE_REPLICAS_SINCE;
    }

    /** Notifies {@code listener} of each new image, on the loop. Called before the first request arrives. */
    public void listen(Consumer<MetadataImage> listener) {
        listeners.add(listener);
    }

    /** Like {@link #listen}, with the request that names what has changed. */
    public void listenToUpdates(BiConsumer<UpdateMetadataRequest, MetadataImage> listener) {
        updateListeners.add(listener);
    }

    /** Notifies {@code listener} of deleted topics, on the loop. Called before the first request arrives. */
    public void listenToDeletions(Consumer<List<String>> listener) {
        deletionListeners.add(listener);
    }

    /**
     * Waits, on the loop, until the image meets a condition.
     *
     * @param done true once the image meets the condition; false after the timeout, or if too many wait already
     */
    public void await(Predicate<MetadataImage> condition, int timeoutMs, Consumer<Boolean> done) {
        loop.assertOnLoop();
        if (condition.test(image)) {
            done.accept(true);
        } else {
            waiters.add(condition, timeoutMs, done);
        }
    }

    /**
     * States that the cluster has topics, so an UpdateMetadata request without topics does not complete the image: a
     * newly elected controller sends the live brokers first, then the topics. On the loop, before this broker
     * registers.
     */
    public void expectTopics() {
        loop.assertOnLoop();
        expectsTopics = true;
    }

    /**
     * Runs {@code task} on the loop once the image is complete, or after {@code timeoutMs} if it is not. Any thread.
     */
    public void awaitComplete(int timeoutMs, Runnable task) {
        loop.run(() -> await(MetadataImage::isComplete, timeoutMs, isComplete -> task.run()));
    }

    /**
     * Notes the epoch of this broker's new registration: requests that address an earlier registration are refused from
     * now on.
     */
    public void onRegistered(long newBrokerEpoch) {
        loop.assertOnLoop();
        brokerEpoch = newBrokerEpoch;
    }

    /** The epoch of this broker's registration, or -1 before the first. Any thread. */
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * Checks that a request comes from the current controller and addresses the current registration of this broker. A
     * higher broker epoch than this broker's own is valid, as the controller may read it first; -1 means that the
     * controller does not know it.
     */
    public ErrorCode check(int senderEpoch, long addressedBrokerEpoch) {
        loop.assertOnLoop();
        if (addressedBrokerEpoch != -1 && addressedBrokerEpoch < brokerEpoch) {
            return ErrorCode.STALE_BROKER_EPOCH;
        } else if (senderEpoch < controllerEpoch) {
            return ErrorCode.STALE_CONTROLLER_EPOCH;
        }
        if (senderEpoch > controllerEpoch) {
            controllerEpoch = senderEpoch;
            sequence = 0;
        }
        return ErrorCode.NONE;
    }

    /**
     * Applies the parts of a LeaderAndIsr request that cannot wait for the UpdateMetadata request after it: topic ids,
     * because followers fetch by topic id as soon as they have their own LeaderAndIsr request; and the new leaders of
     * partitions that this broker led, because their clients refresh their metadata at once.
     */
    public void applyLeaderAndIsr(LeaderAndIsrRequest request, int brokerId) {
        loop.assertOnLoop();
        image = image.withIds(request).withOtherLeaders(request, brokerId);
    }

    /** Applies a controller's UpdateMetadata request. */
    public UpdateMetadataResponse apply(UpdateMetadataRequest request) {
        return apply(request, request.apiKey().highestVersion());
    }

    /** The same for a request that has the latest layout, and was sent in {@code version}. */
    public UpdateMetadataResponse apply(UpdateMetadataRequest request, int version) {
        ErrorCode error = check(request.controllerEpoch(), request.brokerEpoch());
        if (error == ErrorCode.NONE && request.sequence() != 0 && request.sequence() < sequence) {
            error = ErrorCode.STALE_CONTROLLER_EPOCH;
        } else if (error == ErrorCode.NONE) {
            sequence = request.sequence();
            firstSequence = request.firstSequence();
            updateVersion = version;
            MetadataImage before = image;
            MetadataImage next = complete(before.with(request), request);
            image = next;
            if (request.topicStates().stream().anyMatch(topic -> before.topic(topic.topicName()) == null)) {
                topicsCreated.incrementAndGet();
            }
            List<String> deleted = deleted(request, before, next);
            if (!deleted.isEmpty()) {
                deletionListeners.forEach(listener -> listener.accept(deleted));
            }
            publish(request, next);
        }
        return UpdateMetadataResponse.builder().errorCode(error.code()).build();
    }

    /**
     * Removes topics whose deletion this broker has missed; a successor of the same name stays. The listeners to
     * deletions hear nothing, because no controller has ordered these.
     */
    void forget(List<TopicMetadata> topics) {
        loop.assertOnLoop();
        List<UpdateMetadataTopicState> removed = new ArrayList<>();
        MetadataImage next = image;
        for (TopicMetadata topic : topics) {
            TopicMetadata known = next.topic(topic.name());
            if (known != null && known.id().equals(topic.id())) {
                next = next.without(known);
                removed.add(new UpdateMetadataTopicState(topic.name(), topic.id(), List.of(), topic.znodeVersion()));
            }
        }
        if (!removed.isEmpty()) {
            image = next;
            publish(
                    UpdateMetadataRequest.builder()
                            .controllerId(next.controllerId())
                            .controllerEpoch(controllerEpoch)
                            .firstSequence(firstSequence)
                            .topicStates(removed)
                            .build(),
                    next);
        }
    }

    private void publish(UpdateMetadataRequest request, MetadataImage next) {
        listeners.forEach(listener -> listener.accept(next));
        waiters.onImage(next);
        updateListeners.forEach(listener -> listener.accept(request, next));
    }

    private MetadataImage complete(MetadataImage next, UpdateMetadataRequest request) {
        if (!expectsTopics || !request.topicStates().isEmpty()) {
            expectsTopics = false;
            return next.isComplete() ? next : next.asComplete();
        } else if (image.controllerId() == MetadataImage.EMPTY.controllerId()) {
            loop.schedule(TOPICS_TIMEOUT_MS, this::expectNoTopics);
        }
        return next;
    }

    private void expectNoTopics() {
        expectsTopics = false;
        image = image.asComplete();
        waiters.onImage(image);
    }

    /** The topics that the request deleted, including those recreated under the same name. */
    private static List<String> deleted(UpdateMetadataRequest request, MetadataImage before, MetadataImage next) {
        List<String> deleted = new ArrayList<>(0);
        for (UpdateMetadataTopicState state : request.topicStates()) {
            TopicMetadata oldTopic = before.topic(state.topicName());
            TopicMetadata newTopic = next.topic(state.topicName());
            if (oldTopic != null && (newTopic == null || !oldTopic.mayHave(newTopic.id()))) {
                deleted.add(state.topicName());
            }
        }
        return deleted;
    }
}
