package io.moldau.broker.api.share;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListShareEndsRequest;
import io.moldau.protocol.message.ListShareEndsRequest.ListShareEndsRequestPartition;
import io.moldau.protocol.message.ListShareEndsResponse;
import io.moldau.protocol.message.ListShareEndsResponse.ListShareEndsResponseEnd;
import io.moldau.protocol.runtime.Loop;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Asks the leaders of partitions where they end for a share group, which its lag depends on. Any thread. */
public final class ShareEnds {

    /** Well before an admin client gives up its own request. */
    private static final int TIMEOUT_MS = 5_000;

    private final Supplier<MetadataImage> image;
    private final Loop loop;
    private final BrokerCalls calls;

    /** Opens no connection. */
    public ShareEnds(Supplier<MetadataImage> image, Peers peers) {
        this.image = image;
        this.loop = peers.loop();
        this.calls = new BrokerCalls(peers);
    }

    /** @param done receives the end or an error for each partition, at once or on the loop of the peers */
    void list(
            List<TopicPartition> partitions,
            boolean readCommitted,
            Consumer<Map<TopicPartition, ListShareEndsResponseEnd>> done) {
        if (partitions.isEmpty()) {
            done.accept(Map.of());
            return;
        }
        loop.execute(() -> calls.toLeaders(
                image.get(), partitions, (leader, led, found) -> ask(leader, led, readCommitted, found), done));
    }

    private void ask(
            int leader,
            List<TopicPartition> partitions,
            boolean readCommitted,
            Consumer<List<ListShareEndsResponseEnd>> done) {
        List<ListShareEndsResponseEnd> unavailable = Collections.nCopies(
                partitions.size(), new ListShareEndsResponseEnd(ErrorCode.LEADER_NOT_AVAILABLE.code(), -1));
        ListShareEndsRequest request = new ListShareEndsRequest(
                readCommitted,
                partitions.stream()
                        .map(id -> new ListShareEndsRequestPartition(id.topic(), id.partition()))
                        .toList());
        calls.send(
                leader,
                request,
                ListShareEndsResponse.class,
                TIMEOUT_MS,
                response -> done.accept(response.ends().size() == partitions.size() ? response.ends() : unavailable),
                failure -> done.accept(unavailable));
    }
}
