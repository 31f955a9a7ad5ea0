package io.moldau.broker.api.share;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListShareEndsRequest;
import io.moldau.protocol.message.ListShareEndsRequest.ListShareEndsRequestPartition;
import io.moldau.protocol.message.ListShareEndsResponse;
import io.moldau.protocol.message.ListShareEndsResponse.ListShareEndsResponseEnd;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.BrokerClients;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Asks the leaders of partitions where they end for a share group, which its lag depends on. Any thread. */
public final class ShareEnds {
    private static final int MAX_BACKOFF_MS = 1_000;

    /** Well before an admin client gives up its own request. */
    private static final int TIMEOUT_MS = 5_000;

    private final Supplier<MetadataImage> image;
    private final String listener;
    private final Loop loop;
    private final BrokerClients clients;

    /** @param listener the inter-broker listener */
    public ShareEnds(Supplier<MetadataImage> image, String listener, Dialer dialer, RandomGenerator random) {
        this.image = image;
        this.listener = listener;
        this.loop = dialer.loop();
        this.clients = new BrokerClients(dialer, MAX_BACKOFF_MS, random);
    }

    /** @param done receives the end or an error for each partition, at once or on the dialer's loop */
    void list(
            List<TopicPartition> partitions,
            boolean readCommitted,
            Consumer<Map<TopicPartition, ListShareEndsResponseEnd>> done) {
        if (partitions.isEmpty()) {
            done.accept(Map.of());
            return;
        }
        loop.execute(() -> {
            MetadataImage now = image.get();
            Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
            for (TopicPartition id : partitions) {
                PartitionMetadata known = now.partition(id.topic(), id.partition());
                byLeader.computeIfAbsent(known == null ? -1 : known.leader(), leader -> new ArrayList<>())
                        .add(id);
            }
            Map<TopicPartition, ListShareEndsResponseEnd> ends = new HashMap<>();
            Gather.<Map.Entry<Integer, List<TopicPartition>>, Boolean>each(
                    loop,
                    List.copyOf(byLeader.entrySet()),
                    (leader, answered) -> ask(leader.getKey(), leader.getValue(), readCommitted, found -> {
                        for (int i = 0; i < found.size(); i++) {
                            ends.put(leader.getValue().get(i), found.get(i));
                        }
                        answered.accept(true);
                    }),
                    all -> done.accept(ends));
        });
    }

    private void ask(
            int leader,
            List<TopicPartition> partitions,
            boolean readCommitted,
            Consumer<List<ListShareEndsResponseEnd>> done) {
        List<ListShareEndsResponseEnd> unavailable = Collections.nCopies(
                partitions.size(), new ListShareEndsResponseEnd(ErrorCode.LEADER_NOT_AVAILABLE.code(), -1));
        HostPort address = image.get().address(leader, listener);
        if (address == null) {
            done.accept(unavailable);
            return;
        }
        ListShareEndsRequest request = new ListShareEndsRequest(
                readCommitted,
                partitions.stream()
                        .map(id -> new ListShareEndsRequestPartition(id.topic(), id.partition()))
                        .toList());
        clients.of(leader, address).send(Call.of(request, ListShareEndsResponse.class, TIMEOUT_MS, new RpcCallback<>() {
            @Override
            public void onResponse(ListShareEndsResponse response, int version) {
                done.accept(response.ends().size() == partitions.size() ? response.ends() : unavailable);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                done.accept(unavailable);
            }
        }));
    }
}
