package io.moldau.broker.api;

import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.OffsetForLeaderEpochRequest;

/** Recognises the requests that replication, the controller and transactions send between brokers. */
public final class BrokerRequests {

    /** From this version on, brokers send the request to verify a transaction; clients use earlier ones (KIP-890). */
    private static final int VERIFIES_SINCE = 4;

    private BrokerRequests() {}

    /** Whether the request claims to be a broker's. Any client can make that claim. */
    static boolean includes(ApiMessage message, int version) {
        return switch (message.apiKey()) {
            case LEADER_AND_ISR,
                    UPDATE_METADATA,
                    STOP_REPLICA,
                    CONTROLLED_SHUTDOWN,
                    ALTER_PARTITION,
                    READ_REPLICA,
                    ALLOCATE_PRODUCER_IDS,
                    DESCRIBE_LOG_ENDS,
                    FETCH_RELATIONS,
                    FETCH_CHANGES,
                    QUORUM_SEND,
                    PLAN_SCAN,
                    SCAN_STEP,
                    WRITE_TXN_MARKERS -> true;
            case ADD_PARTITIONS_TO_TXN -> version >= VERIFIES_SINCE;
            case FETCH -> replicaId((FetchRequest) message) >= 0;
            case LIST_OFFSETS -> ((ListOffsetsRequest) message).replicaId() >= 0;
            case OFFSET_FOR_LEADER_EPOCH -> ((OffsetForLeaderEpochRequest) message).replicaId() >= 0;
            default -> false;
        };
    }

    /** The id of the replica that fetches, or -1. The version decides which of two fields has the id; the other field has its default, "consumer". */
    public static int replicaId(FetchRequest body) {
        return body.replicaId() == -1 ? body.replicaState().replicaId() : body.replicaId();
    }
}
