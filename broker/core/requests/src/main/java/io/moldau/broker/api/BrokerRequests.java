package io.moldau.broker.api;

import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.OffsetForLeaderEpochRequest;

/** Recognises the requests that replication, the controller and transactions send between brokers. */
public final class BrokerRequests {

    private BrokerRequests() {}

    /**
     * Whether the request claims to be a broker's: by its API, or by a replica id in an API that consumers use too. Any
     * client can make that claim.
     */
    static boolean includes(ApiMessage message, int version) {
        return switch (message.apiKey()) {
            case FETCH -> replicaId((FetchRequest) message) >= 0;
            case LIST_OFFSETS -> ((ListOffsetsRequest) message).replicaId() >= 0;
            case OFFSET_FOR_LEADER_EPOCH -> ((OffsetForLeaderEpochRequest) message).replicaId() >= 0;
            default -> message.apiKey().isBetweenBrokers(version);
        };
    }

    /** The id of the replica that fetches, or -1. The version decides which of two fields has the id; the other field has its default, "consumer". */
    public static int replicaId(FetchRequest body) {
        return body.replicaId() == -1 ? body.replicaState().replicaId() : body.replicaId();
    }
}
