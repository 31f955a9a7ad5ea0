package io.moldau.broker.api;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.security.acl.ApiPermissions;
import io.moldau.broker.security.acl.PluginAuthorizer;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.wire.InvalidFrameException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes each request to the handler of its API. Only this class decodes requests, refuses versions that are not
 * offered, and turns errors into responses. Immutable; runs on the loop of each request's connection.
 *
 * <p>A request that cannot be decoded closes its connection, as in Kafka: after a wrong byte the rest of the stream
 * cannot be trusted.
 */
public final class RequestDispatcher implements RequestHandler {

    /** The memory that a handler needs for one partition, or another element of a request's lists, at most. */
    private static final int ELEMENT_BYTES = 512;

    /** One request may use the heap size divided by this number. */
    private static final int HEAP_PARTS = 8;

    /** APIs exempt from the limit on elements, because a broker batches all its pending work into one request. */
    private static final Set<ApiKey> BATCHED = EnumSet.of(
            ApiKey.LEADER_AND_ISR,
            ApiKey.UPDATE_METADATA,
            ApiKey.STOP_REPLICA,
            ApiKey.ALTER_PARTITION,
            ApiKey.WRITE_TXN_MARKERS);

    /** A client that has given these up goes on over another connection, and a late one would undo or end its work. */
    private static final Set<ApiKey> COMMITS =
            EnumSet.of(ApiKey.OFFSET_COMMIT, ApiKey.TXN_OFFSET_COMMIT, ApiKey.END_TXN);

    private final Map<ApiKey, ApiHandler<?>> handlers = new EnumMap<>(ApiKey.class);
    private final long maxElements;
    private final ApiVersionsHandler apiVersions;
    private final @Nullable AclFeed acls;
    private final @Nullable PluginAuthorizer plugin;

    /** A broker, as a client names the one that it expects at an address. */
    public record Node(String clusterId, int id) {}

    /** A dispatcher without an authorizer. */
    public RequestDispatcher(
            Collection<? extends ApiHandler<?>> handlers, Supplier<FinalizedFeatures> features, long heapBytes) {
        this(handlers, features, heapBytes, null);
    }

    /** A dispatcher that accepts a client whichever broker it expects. */
    public RequestDispatcher(
            Collection<? extends ApiHandler<?>> handlers,
            Supplier<FinalizedFeatures> features,
            long heapBytes,
            @Nullable AclFeed acls) {
        this(handlers, features, heapBytes, acls, null, null);
    }

    /**
     * Offers the APIs that have a handler, and ApiVersions, which lists them.
     *
     * @param handlers at most one per API, none for ApiVersions; each API has a row in {@link ApiPermissions}
     * @param features the cluster's finalized features, which the response to ApiVersions carries; any thread
     * @param heapBytes the memory that the broker may use, which bounds the partitions that a request may name
     * @param acls null without an authorizer, and with a plug-in
     * @param plugin the authorizer, if it is a plug-in
     * @param self this broker; a client that expects another is sent back to its bootstrap servers
     */
    public RequestDispatcher(
            Collection<? extends ApiHandler<?>> handlers,
            Supplier<FinalizedFeatures> features,
            long heapBytes,
            @Nullable AclFeed acls,
            @Nullable PluginAuthorizer plugin,
            @Nullable Node self) {
        this.acls = acls;
        this.plugin = plugin;
        this.maxElements = heapBytes / HEAP_PARTS / ELEMENT_BYTES;
        for (ApiHandler<?> handler : handlers) {
            Objects.requireNonNull(ApiPermissions.of(handler.api()));
            if (this.handlers.put(handler.api(), handler) != null) {
                throw new IllegalArgumentException("two handlers for " + handler.api());
            }
        }
        this.apiVersions = new ApiVersionsHandler(this.handlers.values(), features, self);
        if (this.handlers.put(ApiKey.API_VERSIONS, apiVersions) != null) {
            throw new IllegalArgumentException("ApiVersions already has a handler");
        }
    }

    @Override
    public void handle(Request request) {
        RequestHeader header = request.header();
        request.authorizeWith(accessOf(request));
        ApiHandler<?> handler = handlers.get(header.apiKey());
        int version = header.apiVersion();
        if (handler == null) {
            request.disconnect(header.apiKey().apiName() + " is not offered");
        } else if (plugin != null && waitsForPlugin(header.apiKey()) && !plugin.isReady(request.listener())) {
            request.disconnect("the authorizer is not ready for this listener");
        } else if (version >= handler.lowestVersion() && version <= handler.highestVersion()) {
            dispatch(request, handler);
        } else if (header.apiKey() == ApiKey.API_VERSIONS) {
            apiVersions.refuse(request);
        } else {
            request.disconnect(header.apiKey().apiName() + " version " + version + " is not offered");
        }
    }

    private static boolean waitsForPlugin(ApiKey api) {
        return api != ApiKey.API_VERSIONS && api != ApiKey.QUORUM_SEND;
    }

    private Access accessOf(Request request) {
        if (plugin != null) {
            // The handler of QuorumSend admits only super users, and no outage of a plug-in may stop the quorum.
            return request.header().apiKey() == ApiKey.QUORUM_SEND
                    ? Access.UNRESTRICTED
                    : plugin.accessOf(request.caller(), request.grants());
        }
        return acls == null
                ? Access.UNRESTRICTED
                : Access.of(
                        acls.image(),
                        request.identity().principal(),
                        request.peer().getAddress(),
                        request.header().apiKey());
    }

    @Override
    public boolean isPipelined(ApiKey api) {
        ApiHandler<?> handler = handlers.get(api);
        return handler != null && handler.isPipelined();
    }

    @SuppressWarnings("unchecked") // a handler's type argument is the request of its API: see ApiHandler
    private <Q extends ApiMessage> void dispatch(Request request, ApiHandler<Q> handler) {
        ApiKey api = request.header().apiKey();
        Q message;
        try {
            message = (Q)
                    Messages.readRequest(api, request.body(), request.header().apiVersion());
        } catch (InvalidFrameException e) {
            request.disconnect("malformed " + api.apiName() + " request: " + e.getMessage());
            return;
        } catch (OutOfMemoryError e) {
            // No state has changed yet, and the partly decoded message is garbage now.
            request.disconnect("no memory to read a request of " + request.frameBytes() + " bytes");
            return;
        }
        int elements = request.body().elementCount();
        if (elements > maxElements && !BATCHED.contains(api)) {
            // A partition takes four bytes in the request, and a hundred times that until it is answered.
            request.disconnect(
                    "no memory to answer a " + api.apiName() + " request with lists of " + elements + " elements");
            return;
        }
        if (!handler.keepsFrame()) {
            request.releaseFrame();
        }
        request.answerErrorsWith(error -> handler.failure(message, error));
        if (plugin == null) {
            begin(request, handler, message);
        } else {
            request.decideInOrder(access -> permit(access, request, handler, message), () -> {
                // The client of a lost connection has gone on: a late commit would replace a newer one, or end the
                // next transaction. Only a producer may close without waiting for its answer.
                if (request.isAwaited() || api == ApiKey.PRODUCE) {
                    begin(request, handler, message);
                } else {
                    request.respondNothing();
                }
            });
        }
    }

    private static <Q extends ApiMessage> Object permit(
            Access access, Request request, ApiHandler<Q> handler, Q message) {
        return ApiPermissions.of(handler.api()).allows(message, access)
                ? handler.permit(access, request, message)
                : message;
    }

    private static <Q extends ApiMessage> void begin(Request request, ApiHandler<Q> handler, Q message) {
        ApiKey api = request.header().apiKey();
        int version = request.header().apiVersion();
        if (request.access().hasFailed() && BrokerRequests.includes(message, version)) {
            // A controller sends its decisions again after a lost connection, but not after a denial.
            request.disconnect("the authorizer has failed");
            return;
        } else if (request.access().hasFailed() && api == ApiKey.DESCRIBE_BROKER) {
            // After a denial, a check of health would go on without the alarms and call the cluster healthy.
            throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "the authorizer has failed");
        }
        if (request.quotas().mayBeExempt()
                && BrokerRequests.includes(message, version)
                && request.access().hasClusterAction()) {
            request.quotas().exempt();
        }
        if (request.access().isRestricted()) {
            ApiPermissions.of(api).check(message, request.access());
        }
        if (api.needsBrokerListener() && !request.isOnBrokerListener()) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        if (api.isAdministrative()) {
            // An administrator who has given up may have ordered something else since, through another broker.
            request.runIfAwaited(() -> handler.handle(request, message));
        } else if (COMMITS.contains(api) && !request.isAwaited()) {
            request.respondNothing();
        } else {
            handler.handle(request, message);
        }
    }
}
