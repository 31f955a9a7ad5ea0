package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.transport.client.BrokerClient;
import io.moldau.protocol.transport.client.BrokerClients;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Calls brokers by their ids. Each instance opens connections of its own when it needs them, so that one caller never
 * waits behind another. Owned by the loop of its {@link Peers}.
 */
public final class BrokerCalls {
    /** The failure of a call to a broker that has no address. */
    public static final RpcFailure NOT_LIVE = new RpcFailure(RpcFailure.Kind.NO_BROKER, "it is not live", null);

    private static final int MAX_BACKOFF_MS = 1_000;

    /** The part of {@link #toLeaders} that concerns one leader. */
    public interface LeaderCall<T> {
        /** Passes one result for each partition to {@code done}, in their order, once, on the owning loop. */
        void ask(int leader, List<TopicPartition> partitions, Consumer<List<T>> done);
    }

    private final Peers peers;
    private final BrokerClients clients;

    /** Pauses for up to a second between two attempts to connect. */
    public BrokerCalls(Peers peers) {
        this(peers, MAX_BACKOFF_MS);
    }

    /** @param maxBackoffMs the longest pause between two attempts to connect, during which calls wait */
    public BrokerCalls(Peers peers, int maxBackoffMs) {
        this.peers = peers;
        this.clients = new BrokerClients(peers.dialer(), maxBackoffMs, peers.random());
    }

    /**
     * Sends a request to the broker's latest address, without a retry. One of the callbacks runs, once.
     *
     * @param answered runs later; the records of a response are valid until it returns
     * @param failed receives {@link #NOT_LIVE} before this method returns, and any other failure later
     */
    public <R extends ApiMessage> void send(
            int broker,
            ApiMessage request,
            Class<R> type,
            int timeoutMs,
            Consumer<R> answered,
            Consumer<RpcFailure> failed) {
        HostPort address = peers.addresses().apply(broker);
        if (address == null) {
            failed.accept(NOT_LIVE);
        } else {
            client(broker, address).send(Call.of(request, type, timeoutMs, callback(answered, failed)));
        }
    }

    /**
     * Asks each leader about its partitions, in the order of the brokers' ids, and waits for all. A partition that is
     * unknown or has no leader goes to broker -1, which is never live.
     */
    public <T> void toLeaders(
            MetadataImage image,
            List<TopicPartition> partitions,
            LeaderCall<T> call,
            Consumer<Map<TopicPartition, T>> done) {
        Map<Integer, List<TopicPartition>> byLeader = new TreeMap<>();
        for (TopicPartition id : partitions) {
            PartitionMetadata known = image.partition(id.topic(), id.partition());
            byLeader.computeIfAbsent(known == null ? -1 : known.leader(), leader -> new ArrayList<>())
                    .add(id);
        }
        Map<TopicPartition, T> results = new HashMap<>();
        Gather.<Map.Entry<Integer, List<TopicPartition>>, Boolean>each(
                peers.loop(),
                List.copyOf(byLeader.entrySet()),
                (leader, answered) -> call.ask(leader.getKey(), leader.getValue(), found -> {
                    for (int i = 0; i < found.size(); i++) {
                        results.put(leader.getValue().get(i), found.get(i));
                    }
                    answered.accept(true);
                }),
                all -> done.accept(results));
    }

    /** For a series of calls that must stay at one address. Asking for another address closes the former client. */
    public BrokerClient client(int broker, HostPort address) {
        return clients.of(broker, address);
    }

    /** Closes the connections, whose calls fail. A later call opens another. */
    public void disconnect() {
        clients.closeAll();
    }

    static <R> RpcCallback<R> callback(Consumer<R> answered, Consumer<RpcFailure> failed) {
        return new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                answered.accept(response);
            }

            @Override
            public void onFailure(RpcFailure failure) {
                failed.accept(failure);
            }
        };
    }
}
