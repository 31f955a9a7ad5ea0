package io.moldau.controller.publish;

import io.moldau.controller.cluster.TopicDigest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the whole state to one broker that has been asked for its digest, and leaves out what the answer confirms.
 * Nothing waits for that answer: a request that is merged or sent before it stays whole. On the controller's loop.
 */
final class CatchUp {

    private record Whole(ApiMessage request, Difference difference) {}

    private final BrokerChannel channel;
    private final int brokerId;
    private final List<Whole> waiting = new ArrayList<>();
    private @Nullable TopicDigest held;

    CatchUp(BrokerChannel channel, int brokerId) {
        this.channel = channel;
        this.brokerId = brokerId;
    }

    void onAnswer(UpdateMetadataResponse response) {
        TopicDigest.of(response.digest()).ifPresent(digest -> {
            held = digest;
            waiting.forEach(whole -> channel.replace(
                    brokerId, whole.request(), whole.difference().shorten(whole.request(), digest)));
        });
        waiting.clear();
    }

    /** The request to send in place of one with the whole state. */
    ApiMessage shorten(ApiMessage request, Difference difference) {
        if (held != null) {
            return difference.shorten(request, held);
        }
        waiting.add(new Whole(request, difference));
        return request;
    }
}
