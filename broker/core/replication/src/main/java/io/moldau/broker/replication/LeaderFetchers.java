package io.moldau.broker.replication;

import io.moldau.broker.partition.FollowerLog;
import io.moldau.broker.partition.ReplicaFetchers;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The fetchers of one partition loop, one for each broker that leads a partition followed on this loop. Confined to
 * that loop.
 */
public final class LeaderFetchers implements ReplicaFetchers {

    private final FetcherPorts ports;
    private final Loop loop;
    private final String clientId;
    private final int number;
    private CallListening listening = CallListening.OFF;
    private final Map<Integer, ReplicaFetcher> byLeader = new HashMap<>();
    private final Map<TopicPartition, ReplicaFetcher> byPartition = new HashMap<>();

    /**
     * Creates the fetchers of a loop; a fetcher connects when the first replica follows its leader.
     *
     * @param number the number of the loop among the partition loops
     */
    public LeaderFetchers(FetcherPorts ports, Loop loop, int number) {
        this.ports = ports;
        this.loop = loop;
        this.number = number;
        this.clientId = "broker-" + ports.brokerId() + "-fetcher-" + number;
    }

    @Override
    public void follow(FollowerLog replica, int leader, int leaderEpoch) {
        stop(replica);
        ReplicaFetcher fetcher = fetcherOf(leader);
        byPartition.put(replica.partition(), fetcher);
        ports.metrics().follow(replica.partition(), leader);
        fetcher.follow(replica, leaderEpoch);
    }

    @Override
    public void stop(FollowerLog replica) {
        loop.assertOnLoop();
        ReplicaFetcher fetcher = byPartition.remove(replica.partition());
        if (fetcher != null) {
            fetcher.stop(replica.partition());
            ports.metrics().stop(replica.partition());
            // Deferred: a replica that stops in one leader epoch usually follows again in the next.
            loop.execute(() -> closeIfIdle(fetcher));
        }
    }

    @Override
    public void beginRest(TopicPartition partition, int leader) {
        ports.metrics().follow(partition, leader);
        fetcherOf(leader).countResting(1);
    }

    @Override
    public void endRest(TopicPartition partition, int leader) {
        ports.metrics().stop(partition);
        ReplicaFetcher fetcher = fetcherOf(leader);
        fetcher.countResting(-1);
        if (fetcher.isIdle()) {
            loop.execute(() -> closeIfIdle(fetcher));
        }
    }

    @Override
    public void listen(int loops, Consumer<TopicPartition> onCall) {
        listening = loops == 0 ? CallListening.OFF : new CallListening(number, loops, onCall);
    }

    private ReplicaFetcher fetcherOf(int leader) {
        return byLeader.computeIfAbsent(leader, id -> new ReplicaFetcher(id, clientId, ports, loop, () -> listening));
    }

    private void closeIfIdle(ReplicaFetcher fetcher) {
        if (fetcher.isIdle() && byLeader.remove(fetcher.leader(), fetcher)) {
            fetcher.close();
        }
    }
}
