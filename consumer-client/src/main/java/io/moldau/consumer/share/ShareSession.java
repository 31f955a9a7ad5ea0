package io.moldau.consumer.share;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ShareAcknowledgeResponse;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.message.ShareFetchResponse.PartitionData;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The share session with one broker: one request at a time. The broker releases a session's records when the session or
 * its connection ends, so no acknowledgement is repeated, or sent in a later session. On the loop only.
 */
final class ShareSession {
    /** Receives what the broker says. */
    interface Listener {
        void onFetched(ShareSession session, SharedPartition partition, PartitionData data, int lockMs);

        void onAcknowledged(Acknowledgements acknowledgements, ErrorCode error);

        void onSessionFailed(ErrorCode error, @Nullable String detail);

        /** The session can send its next request. */
        void onIdle();
    }

    /** The first version with renewals and acquire modes. */
    private static final int MIN_VERSION = 2;

    private static final int OPENING = 0;
    private static final int CLOSING = -1;

    /** A partition as responses name it. */
    private record Id(Uuid topic, int partition) {
        static Id of(SharedPartition partition) {
            return new Id(partition.topicId(), partition.name().partition());
        }
    }

    private final int broker;
    private final ClusterClient client;
    private final ShareRequests requests;
    private final Backoff backoff;
    private final Listener listener;
    private final List<Acknowledgements> waiting = new ArrayList<>();

    /** The partitions that the broker has in the session. */
    private Set<SharedPartition> partitions = Set.of();

    private int epoch = OPENING;
    private int failures;

    /** Whether a request is in flight, or the wait after a failure lasts. */
    private boolean busy;

    private boolean closing;

    /** Counts the sessions that have ended; the user's thread reads it. */
    private final AtomicInteger generation = new AtomicInteger();

    ShareSession(int broker, ClusterClient client, ShareRequests requests, Backoff backoff, Listener listener) {
        this.broker = broker;
        this.client = client;
        this.requests = requests;
        this.backoff = backoff;
        this.listener = listener;
    }

    /** Any thread. */
    int generation() {
        return generation.get();
    }

    void add(Acknowledgements acknowledgements) {
        if (acknowledgements.lease().isSessionOver()) {
            listener.onAcknowledged(acknowledgements, ErrorCode.SHARE_SESSION_NOT_FOUND);
        } else {
            waiting.add(acknowledgements);
        }
    }

    /** Ends the session after the acknowledgements that wait. A later fetch opens the next one. */
    void close() {
        closing = true;
    }

    boolean isClosing() {
        return closing;
    }

    /**
     * Sends the next request, if there is one and none is in flight.
     *
     * @param wanted the partitions to fetch from this broker; null while the user wants no records
     */
    void advance(@Nullable Set<SharedPartition> wanted) {
        if (busy) {
            return;
        }
        List<Acknowledgements> sent = takeWaiting();
        closing &= epoch != OPENING;
        if (wanted != null
                && !closing
                && waiting.isEmpty()
                && !(wanted.isEmpty() && partitions.isEmpty())
                // A fetch cannot renew, and adds each partition that it names to the session.
                && sent.stream()
                        .allMatch(some ->
                                !some.renews() && wanted.contains(some.lease().partition()))) {
            fetch(wanted, sent);
        } else if (!sent.isEmpty() || closing) {
            acknowledge(sent, closing && waiting.isEmpty());
        }
    }

    /** Takes as many as one request can have, and keeps the order within each partition. */
    private List<Acknowledgements> takeWaiting() {
        List<Acknowledgements> taken = new ArrayList<>();
        Map<SharedPartition, Acknowledgements> last = new HashMap<>();
        for (Acknowledgements next : waiting) {
            Acknowledgements before = last.put(next.lease().partition(), next);
            if (before != null && !next.continues(before)) {
                break;
            }
            taken.add(next);
        }
        waiting.subList(0, taken.size()).clear();
        return taken;
    }

    private void fetch(Set<SharedPartition> wanted, List<Acknowledgements> sent) {
        Set<SharedPartition> named = new LinkedHashSet<>(wanted);
        named.removeAll(partitions);
        sent.forEach(some -> named.add(some.lease().partition()));
        Set<SharedPartition> forgotten = new LinkedHashSet<>(partitions);
        forgotten.removeAll(wanted);
        partitions = wanted;
        ShareFetchRequest request = requests.fetch(epoch, named, forgotten, sent);
        send(request, ShareFetchResponse.class, request.maxWaitMs(), sent, response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                fail(sent, ErrorCode.of(response.errorCode()), response.errorMessage());
                return;
            }
            Map<Id, PartitionData> rows = new HashMap<>();
            response.responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(data -> rows.put(new Id(topic.topicId(), data.partitionIndex()), data)));
            report(sent, rows, PartitionData::acknowledgeErrorCode);
            for (SharedPartition partition : wanted) {
                PartitionData data = rows.get(Id.of(partition));
                if (data != null) {
                    listener.onFetched(this, partition, data, response.acquisitionLockTimeoutMs());
                }
            }
            succeed(false);
        });
    }

    private void acknowledge(List<Acknowledgements> sent, boolean last) {
        send(requests.acknowledge(last ? CLOSING : epoch, sent), ShareAcknowledgeResponse.class, 0, sent, response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                fail(sent, ErrorCode.of(response.errorCode()), response.errorMessage());
                return;
            }
            Map<Id, ShareAcknowledgeResponse.PartitionData> rows = new HashMap<>();
            response.responses()
                    .forEach(topic -> topic.partitions()
                            .forEach(data -> rows.put(new Id(topic.topicId(), data.partitionIndex()), data)));
            report(sent, rows, ShareAcknowledgeResponse.PartitionData::errorCode);
            succeed(last);
        });
    }

    private <R> void report(List<Acknowledgements> sent, Map<Id, R> rows, Function<R, Short> errorOf) {
        for (Acknowledgements some : sent) {
            R row = rows.get(Id.of(some.lease().partition()));
            listener.onAcknowledged(
                    some, row == null ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.of(errorOf.apply(row)));
        }
    }

    private <R extends ApiMessage> void send(
            ApiMessage request, Class<R> type, int waitMs, List<Acknowledgements> sent, Consumer<R> done) {
        busy = true;
        long timeoutMs = (long) requests.config().consumer().client().requestTimeoutMs() + waitMs;
        Call<R> call = Call.of(request, type, (int) Math.min(Integer.MAX_VALUE, timeoutMs), new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                done.accept(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                ErrorCode error = switch (failure.kind()) {
                    case UNSUPPORTED_VERSION -> ErrorCode.UNSUPPORTED_VERSION;
                    case INVALID_REQUEST -> ErrorCode.INVALID_REQUEST;
                    case TIMEOUT -> ErrorCode.REQUEST_TIMED_OUT;
                    default -> ErrorCode.NETWORK_EXCEPTION;
                };
                fail(sent, error, failure.toString());
            }
        });
        client.send(broker, call.withVersions(MIN_VERSION, call.maxVersion()));
    }

    private void succeed(boolean last) {
        failures = 0;
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        if (last) {
            end();
        }
        becomeIdle();
    }

    private void fail(List<Acknowledgements> sent, ErrorCode error, @Nullable String detail) {
        sent.forEach(some -> listener.onAcknowledged(some, error));
        end();
        listener.onSessionFailed(error, detail);
        client.loop().schedule(Math.max(1, backoff.delayMs(++failures)), this::becomeIdle);
    }

    private void end() {
        generation.incrementAndGet();
        epoch = OPENING;
        partitions = Set.of();
        closing = false;
        waiting.forEach(some -> listener.onAcknowledged(some, ErrorCode.SHARE_SESSION_NOT_FOUND));
        waiting.clear();
    }

    private void becomeIdle() {
        busy = false;
        listener.onIdle();
    }
}
