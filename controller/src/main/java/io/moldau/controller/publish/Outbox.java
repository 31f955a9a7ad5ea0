package io.moldau.controller.publish;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.StopReplicaRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for one broker, in order. There are few as a rule; when more than {@link #MERGE_BEYOND} wait,
 * the broker is slow or cannot be reached, and they are {@link RequestMerge merged}: the waiting requests are then
 * never larger than one state of the cluster. On the controller's loop.
 */
final class Outbox {

    static final int MERGE_BEYOND = 32;

    /**
     * A request and the callbacks that wait for its response.
     *
     * @param sinceNs when it was queued; for a merged request, when the oldest one was
     */
    record PendingRequest(ApiMessage request, long sinceNs, List<Consumer<ApiMessage>> onResponse) {

        void answer(ApiMessage response) {
            onResponse.forEach(waiting -> waiting.accept(response));
        }
    }

    private Deque<PendingRequest> waiting = new ArrayDeque<>();

    void add(ApiMessage request, long nowNs, Consumer<ApiMessage> onResponse) {
        waiting.add(new PendingRequest(request, nowNs, List.of(onResponse)));
        if (waiting.size() > MERGE_BEYOND) {
            merge();
        }
    }

    /** The next request; null when none waits. */
    @Nullable
    PendingRequest next() {
        return waiting.poll();
    }

    /** Requeues an unanswered request at the front. */
    void putBack(PendingRequest request) {
        waiting.addFirst(request);
    }

    /** See {@link BrokerChannel#replace}. */
    void replace(ApiMessage request, ApiMessage shorter) {
        waiting = waiting.stream()
                .map(each -> each.request() == request
                        ? new PendingRequest(shorter, each.sinceNs(), each.onResponse())
                        : each)
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    int size() {
        return waiting.size();
    }

    private void merge() {
        long sinceNs = waiting.element().sinceNs();
        List<ApiMessage> requests =
                waiting.stream().map(PendingRequest::request).toList();
        Deque<PendingRequest> merged = new ArrayDeque<>();
        for (ApiMessage request : RequestMerge.merge(requests)) {
            merged.add(new PendingRequest(request, sinceNs, callbacksOf(request)));
        }
        waiting = merged;
    }

    /** A StopReplica without deletion must not answer one with deletion. */
    private List<Consumer<ApiMessage>> callbacksOf(ApiMessage merged) {
        List<Consumer<ApiMessage>> all = new ArrayList<>();
        for (PendingRequest pending : waiting) {
            if (isOfKind(pending.request(), merged)) {
                all.addAll(pending.onResponse());
            }
        }
        return all;
    }

    private static boolean isOfKind(ApiMessage request, ApiMessage merged) {
        return request.apiKey() == merged.apiKey()
                && (request.apiKey() != ApiKey.STOP_REPLICA || deletes(request) == deletes(merged));
    }

    private static boolean deletes(ApiMessage request) {
        return ((StopReplicaRequest) request)
                .topicStates().stream()
                        .flatMap(topic -> topic.partitionStates().stream())
                        .anyMatch(StopReplicaRequest.StopReplicaPartitionState::deletePartition);
    }
}
