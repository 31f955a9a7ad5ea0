package io.moldau.broker.api.group;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorLookup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.FindCoordinatorResponse;
import io.moldau.protocol.message.FindCoordinatorResponse.Coordinator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Says which broker coordinates a group, or a producer's transactions: the leader of the partition in which they are
 * kept. The first request triggers the creation of the internal topic, and the client retries.
 */
public final class FindCoordinatorHandler implements ApiHandler<FindCoordinatorRequest> {

    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;
    private static final int SHARE_SINCE = 6;
    private static final int NO_BROKER = -1;

    private final Supplier<MetadataImage> image;
    private final GroupCoordinatorLookup lookup;
    private final AutoCreation creation;
    private final TransactionCoordinatorLookup transactions;

    public FindCoordinatorHandler(
            Supplier<MetadataImage> image,
            GroupCoordinatorLookup lookup,
            AutoCreation creation,
            TransactionCoordinatorLookup transactions) {
        this.image = image;
        this.lookup = lookup;
        this.creation = creation;
        this.transactions = transactions;
    }

    @Override
    public void handle(Request request, FindCoordinatorRequest message) {
        request.respondWith(access -> answer(access, message, request.header().apiVersion(), request.listener()));
    }

    FindCoordinatorResponse answer(Access access, FindCoordinatorRequest message, int version, String listener) {
        if (version < FindCoordinatorRequest.COORDINATOR_KEYS_SINCE) {
            return single(find(access, message.keyType(), version, message.key(), listener));
        }
        return FindCoordinatorResponse.builder()
                .coordinators(message.coordinatorKeys().stream()
                        .map(key -> find(access, message.keyType(), version, key, listener))
                        .toList())
                .build();
    }

    private static FindCoordinatorResponse single(Coordinator found) {
        return FindCoordinatorResponse.builder()
                .errorCode(found.errorCode())
                .errorMessage(found.errorMessage())
                .nodeId(found.nodeId())
                .host(found.host())
                .port(found.port())
                .build();
    }

    private Coordinator find(Access access, byte keyType, int version, String key, String listener) {
        if (keyType == TRANSACTION) {
            return access.allows(Permission.DESCRIBE_TRANSACTIONAL_ID, key)
                    ? findForTransactions(key, listener)
                    : failed(key, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, null);
        } else if (keyType == SHARE && version >= SHARE_SINCE) {
            // Only brokers look for the coordinator of a share group's state (KIP-932).
            return access.allows(Permission.CLUSTER_ACTION)
                    ? failed(
                            key,
                            ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            "this cluster has no share coordinator: a share group's own coordinator keeps its state")
                    : failed(key, ErrorCode.CLUSTER_AUTHORIZATION_FAILED, null);
        } else if (keyType != GROUP) {
            return failed(key, ErrorCode.INVALID_REQUEST, "there are no coordinators of type " + keyType);
        } else if (!access.allows(Permission.DESCRIBE_GROUP, key)) {
            return failed(key, ErrorCode.GROUP_AUTHORIZATION_FAILED, null);
        }
        TopicPartition partition = lookup.partitionOf(key);
        if (partition == null) {
            creation.requestOffsets();
            return failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, null);
        }
        return at(image.get().brokers().get(lookup.leaderOf(partition)), key, listener);
    }

    private Coordinator findForTransactions(String key, String listener) {
        if (transactions.partitionOf(key) == null) {
            creation.requestTransactions();
        }
        return at(transactions.coordinatorOf(key), key, listener);
    }

    private static Coordinator at(@Nullable BrokerRegistration leader, String key, String listener) {
        Endpoint endpoint = leader == null ? null : leader.endpoint(listener).orElse(null);
        return leader == null || endpoint == null
                ? failed(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, null)
                : new Coordinator(key, leader.id(), endpoint.host(), endpoint.port(), ErrorCode.NONE.code(), null);
    }

    private static Coordinator failed(String key, ErrorCode error, @Nullable String message) {
        String text = message == null ? error.message() : message;
        return new Coordinator(key, NO_BROKER, "", NO_BROKER, error.code(), text);
    }

    @Override
    public ApiMessage failure(FindCoordinatorRequest message, ApiException error) {
        return message.coordinatorKeys().isEmpty()
                ? single(failed(message.key(), error.error(), error.getMessage()))
                : FindCoordinatorResponse.builder()
                        .coordinators(message.coordinatorKeys().stream()
                                .map(key -> failed(key, error.error(), error.getMessage()))
                                .toList())
                        .build();
    }
}
