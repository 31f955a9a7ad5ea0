package io.moldau.controller.publish;

import io.moldau.controller.cluster.TopicDigest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the requests of one delta to one broker by what its earlier answers show: the topics that its digest confirms,
 * or all if it has derived them from a fact. Nothing waits for these answers: a request that is merged or sent before
 * them stays whole. On the controller's loop.
 */
final class CatchUp {

    private final BrokerChannel channel;
    private final int brokerId;
    private final List<ApiMessage> waiting = new ArrayList<>();

    /** Null unless the requests have the whole state. */
    private @Nullable Difference difference;

    private @Nullable TopicDigest held;

    CatchUp(BrokerChannel channel, int brokerId) {
        this.channel = channel;
        this.brokerId = brokerId;
    }

    /** Notes that the requests have the whole state, of which the broker may hold all but this. */
    CatchUp beyond(Difference changes) {
        difference = changes;
        return this;
    }

    void onAnswer(UpdateMetadataResponse response) {
        TopicDigest.of(response.digest()).ifPresent(digest -> {
            held = digest;
            replaceAll(this::withoutHeld);
        });
    }

    /** A broker that has named no digest may lack roles that the fact does not concern. */
    void onDerived() {
        if (difference == null || held != null) {
            replaceAll(BrokerMessages::withoutTopics);
        }
    }

    /** The request to send in the place of this one. */
    ApiMessage shorten(ApiMessage request) {
        ApiMessage shorter = withoutHeld(request);
        waiting.add(shorter);
        return shorter;
    }

    private ApiMessage withoutHeld(ApiMessage request) {
        return difference == null || held == null ? request : difference.shorten(request, held);
    }

    private void replaceAll(UnaryOperator<ApiMessage> shortener) {
        waiting.replaceAll(request -> {
            ApiMessage shorter = shortener.apply(request);
            channel.replace(brokerId, request, shorter);
            return shorter;
        });
    }
}
