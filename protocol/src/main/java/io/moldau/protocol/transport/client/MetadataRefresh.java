package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests metadata when it is outdated, when a topic is added, and when it reaches its maximum age. Has one request in
 * flight at a time, with the backoff between two requests; if a broker hangs, another one gets the same request. On the
 * client's loop only.
 */
final class MetadataRefresh {

    /** From this version on an empty list means no topics; in version 0 it means all. */
    private static final int MIN_VERSION = 1;

    /** A broker that has not answered by then may hang: another one is asked as well. */
    private static final int SECOND_REQUEST_MS = 1_000;

    private static final int MAX_DOUBLINGS = 5;

    /** Brokers refuse a longer name, and one of 32 kB fits into no request. */
    private static final int MAX_NAME_LENGTH = 249;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataRefresh.class);

    private final Loop loop;
    private final Clock clock;
    private final Backoff backoff;
    private final long maxAgeMs;
    private final int timeoutMs;
    private final boolean autoCreateTopics;
    private final Supplier<BrokerClient> chooseBroker;
    private final Consumer<MetadataResponse> onAnswer;
    private final Set<String> topics = new LinkedHashSet<>();

    private boolean requested;
    private @Nullable Attempt inFlight;
    private int attemptsInARow;
    private long notBeforeMs;
    private Loop.@Nullable Timer timer;
    private boolean closed;

    /**
     * Sends no request.
     *
     * @param maxAgeMs age at which metadata is requested again
     * @param chooseBroker returns the broker for the next request
     */
    MetadataRefresh(
            Loop loop,
            Clock clock,
            Backoff backoff,
            long maxAgeMs,
            int timeoutMs,
            boolean autoCreateTopics,
            Supplier<BrokerClient> chooseBroker,
            Consumer<MetadataResponse> onAnswer) {
        this.loop = loop;
        this.clock = clock;
        this.backoff = backoff;
        this.maxAgeMs = maxAgeMs;
        this.timeoutMs = timeoutMs;
        this.autoCreateTopics = autoCreateTopics;
        this.chooseBroker = chooseBroker;
        this.onAnswer = onAnswer;
    }

    /** Adds topics to every further request; sends one at once if a topic is new. */
    void addTopics(Iterable<String> names) {
        boolean added = false;
        for (String name : names) {
            added |= topics.add(name);
        }
        if (added) {
            attemptsInARow = 0;
            notBeforeMs = 0;
            request();
        }
    }

    void removeTopics(Iterable<String> names) {
        names.forEach(topics::remove);
    }

    /** Sends a request as soon as the backoff allows. */
    void request() {
        requested = true;
        sendWhenAllowed();
    }

    void close() {
        closed = true;
        cancelTimer();
    }

    private void sendWhenAllowed() {
        if (inFlight != null || closed) {
            return;
        }
        cancelTimer();
        long waitMs = notBeforeMs - clock.monotonicMs();
        if (waitMs > 0) {
            timer = loop.schedule(waitMs, this::sendWhenAllowed);
            return;
        }
        send();
    }

    private void send() {
        attemptsInARow++;
        notBeforeMs = clock.monotonicMs() + backoff.delayMs(attemptsInARow);
        requested = false;
        MetadataRequest request = MetadataRequest.builder()
                .topics(topics.stream()
                        .filter(name -> name.length() <= MAX_NAME_LENGTH)
                        .map(name -> MetadataRequestTopic.builder().name(name).build())
                        .toList())
                .allowAutoTopicCreation(autoCreateTopics)
                .build();
        Attempt attempt = new Attempt(request);
        inFlight = attempt;
        attempt.send();
    }

    private void onResponse(MetadataResponse response) {
        onAnswer.accept(withTooLongNames(response));
        if (requested) {
            sendWhenAllowed();
        } else {
            // The next failure begins a new backoff, and does not wait for the rest of this one.
            notBeforeMs = Math.min(notBeforeMs, clock.monotonicMs() + backoff.delayMs(1));
            attemptsInARow = 0;
            timer = loop.schedule(maxAgeMs, this::request);
        }
    }

    /** Adds INVALID_TOPIC_EXCEPTION for the topics whose names are too long to request. */
    private MetadataResponse withTooLongNames(MetadataResponse response) {
        List<MetadataResponseTopic> refused = topics.stream()
                .filter(name -> name.length() > MAX_NAME_LENGTH)
                .map(name -> MetadataResponseTopic.builder()
                        .name(name)
                        .errorCode(ErrorCode.INVALID_TOPIC_EXCEPTION.code())
                        .build())
                .toList();
        return refused.isEmpty()
                ? response
                : MetadataResponse.builder()
                        .clusterId(response.clusterId())
                        .controllerId(response.controllerId())
                        .brokers(response.brokers())
                        .topics(Stream.concat(response.topics().stream(), refused.stream())
                                .toList())
                        .build();
    }

    /** A request to one broker, then to others as well. The first response counts. */
    private final class Attempt {

        private final MetadataRequest request;
        private int sent;
        private int unanswered;

        Attempt(MetadataRequest request) {
            this.request = request;
        }

        /**
         * Sends the request, and again to another broker after each pause without a response. The pauses become longer,
         * because it may be that no broker hangs but all have too much to do.
         */
        void send() {
            timer = loop.schedule((long) SECOND_REQUEST_MS << Math.min(sent, MAX_DOUBLINGS), this::send);
            sent++;
            unanswered++;
            BrokerClient broker = chooseBroker.get();
            Call<MetadataResponse> call = Call.of(request, MetadataResponse.class, timeoutMs, new RpcCallback<>() {
                @Override
                public void onResponse(MetadataResponse response, int version) {
                    if (ClusterMetadata.isKnownTo(response)) {
                        if (end()) {
                            MetadataRefresh.this.onResponse(response);
                        }
                        return;
                    }
                    LOG.debug("{} does not know its cluster yet", broker);
                    // Without an open connection, the next request prefers other brokers.
                    broker.disconnectWhenIdle();
                    onNoAnswer();
                }

                @Override
                public void onFailure(RpcFailure failure) {
                    LOG.debug("metadata request failed: {}", failure);
                    onNoAnswer();
                }
            });
            broker.send(call.withVersions(MIN_VERSION, call.maxVersion()));
        }

        private void onNoAnswer() {
            unanswered--;
            if (unanswered == 0 && end()) {
                request();
            } else if (!closed && inFlight == this) {
                cancelTimer();
                timer = loop.schedule(backoff.delayMs(sent), this::send);
            }
        }

        /** Ends this attempt; returns false if it had ended already. */
        private boolean end() {
            if (closed || inFlight != this) {
                return false;
            }
            inFlight = null;
            cancelTimer();
            return true;
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }
}
