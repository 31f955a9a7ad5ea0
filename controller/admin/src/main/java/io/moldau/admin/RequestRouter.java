package io.moldau.admin;

import io.moldau.admin.Route.ToBroker;
import io.moldau.config.ClientConfig;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.FindCoordinatorResponse;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Sends requests to a cluster and returns the responses as futures. A request for the controller waits until the
 * controller is known, and is retried when the controller has moved; a request for another broker waits until that
 * broker's address is known. State belongs to the loop of the client; any thread may send.
 */
final class RequestRouter {

    /** The prefix of the messages of Netty's native transport. */
    private static final Pattern SYSTEM_CALL = Pattern.compile("^.* failed with error\\(-\\d+\\): ");

    /** The delay before a retry after a transient error. */
    private static final long RETRY_MS = 100;

    /** How long to wait for a broker that is missing from the metadata, or that a partial result can omit. */
    private static final int BROKER_WAIT_MS = 5_000;

    /** The minimum time for an attempt, even if it begins at the deadline. */
    private static final long MIN_BROKER_WAIT_MS = 1_000;

    /** Later versions look up many coordinators at once, in other fields. */
    private static final int LAST_FIND_OF_ONE = 3;

    private final ClusterClient client;
    private final Loop loop;
    private final Clock clock;
    private final int timeoutMs;
    private final String addresses;
    private final int addressCount;
    private final SecurityProtocol security;

    /** Requests whose broker is not known yet. A user sends a few at a time, and each has its deadline. */
    private final List<RoutedRequest<?, ?>> waiting = new ArrayList<>();

    /** Sends through {@code client}, which connects on the first request. */
    RequestRouter(ClusterClient client, Clock clock, ClientConfig config) {
        this.client = client;
        this.loop = client.loop();
        this.clock = clock;
        this.timeoutMs = config.requestTimeoutMs();
        this.addresses =
                config.bootstrapServers().stream().map(HostPort::toString).collect(Collectors.joining(","));
        this.security = config.securityProtocol();
        this.addressCount = config.bootstrapServers().size();
        client.onMetadata(this::resumeWaiting);
    }

    /** Sends a request to any broker; at most once if it changes something. */
    <R extends ApiMessage> CompletableFuture<R> sendToAny(ApiMessage request, Class<R> type) {
        return sendToAny(request, request.apiKey().highestVersion(), type);
    }

    /** Sends a request to any broker, in {@code maxVersion} at most. */
    <R extends ApiMessage> CompletableFuture<R> sendToAny(ApiMessage request, int maxVersion, Class<R> type) {
        AnyBrokerRequest<R> any = new AnyBrokerRequest<>(this, client, request, maxVersion, type);
        loop.execute(() -> any.send(addressCount));
        return any.answer();
    }

    /**
     * Sends a request to the controller.
     *
     * @param maxVersion the highest version to use
     * @param check throws {@link ApiException} for a response with an error
     */
    <R extends ApiMessage> CompletableFuture<R> sendToController(
            ApiMessage request, int maxVersion, Class<R> type, Consumer<R> check) {
        return send(new Route.ToController(), request, maxVersion, type, answer -> {
            check.accept(answer);
            return answer;
        });
    }

    /**
     * Sends a request to one broker.
     *
     * @param maxVersion the highest version to use
     * @param read makes the result from a response, on the client's loop and before the response's record data is
     *     released; throws {@link ApiException} for a response with an error
     */
    <R extends ApiMessage, T> CompletableFuture<T> sendToBroker(
            int id, ApiMessage request, int maxVersion, Class<R> type, Function<R, T> read) {
        return send(new Route.ToBroker(id), request, maxVersion, type, read);
    }

    /** Sends a request to each live broker, and joins the lists that they return. */
    <T> CompletableFuture<PartialResult<List<T>>> sendToEach(IntFunction<CompletableFuture<List<T>>> request) {
        MetadataRequest brokers = MetadataRequest.builder().topics(List.of()).build();
        return gather(() -> sendToAny(brokers, MetadataResponse.class)
                        .thenApply(answer -> answer.brokers().stream()
                                .collect(Collectors.toMap(
                                        MetadataResponseBroker::nodeId, broker -> request.apply(broker.nodeId())))))
                .thenApply(answers -> answers.map(
                        lists -> lists.stream().flatMap(List::stream).toList()));
    }

    /**
     * Waits for the answers of several brokers. Asks all of them again while one fails with a retriable error, because
     * other brokers take over from one that has just died. Brokers that fail at the deadline count as missing.
     *
     * @param requests finds the brokers, and sends each its request; on the client's loop
     */
    <T> CompletableFuture<PartialResult<List<T>>> gather(
            Supplier<CompletableFuture<Map<Integer, CompletableFuture<T>>>> requests) {
        long deadlineMs = clock.monotonicMs() + Math.min(timeoutMs, BROKER_WAIT_MS);
        return retry(() -> requests.get().thenCompose(sent -> awaitAll(sent, deadlineMs)));
    }

    private <T> CompletableFuture<PartialResult<List<T>>> awaitAll(
            Map<Integer, CompletableFuture<T>> sent, long deadlineMs) {
        Loop.Timer timer = loop.schedule(
                Math.max(MIN_BROKER_WAIT_MS, deadlineMs - clock.monotonicMs()),
                () -> sent.forEach((id, answer) -> answer.completeExceptionally(new ApiException(
                        ErrorCode.REQUEST_TIMED_OUT, new ToBroker(id).noResponseMessage("no response in time")))));
        return CompletableFuture.allOf(sent.values().toArray(CompletableFuture[]::new))
                .handle((done, failure) -> {
                    timer.cancel();
                    return answers(sent, isPast(deadlineMs));
                });
    }

    /** @param isLast whether to report a broker with a retriable error as missing instead of retrying */
    private static <T> PartialResult<List<T>> answers(Map<Integer, CompletableFuture<T>> sent, boolean isLast) {
        List<T> found = new ArrayList<>();
        SortedMap<Integer, String> missing = new TreeMap<>();
        new TreeMap<>(sent).forEach((id, answer) -> {
            try {
                found.add(answer.join());
            } catch (CompletionException e) {
                if (!isLast
                        || !(e.getCause() instanceof ApiException refused)
                        || !refused.error().isRetriable()) {
                    throw e;
                }
                missing.put(id, new ToBroker(id).withBrokerName(refused.getMessage()));
            }
        });
        return new PartialResult<>(found, missing);
    }

    /** The broker that coordinates a group, or the transactions of a transactional id. */
    CompletableFuture<Integer> coordinator(CoordinatorClient.Kind kind, String key) {
        FindCoordinatorRequest request =
                FindCoordinatorRequest.builder().key(key).keyType(kind.type()).build();
        return sendToAny(request, LAST_FIND_OF_ONE, FindCoordinatorResponse.class)
                .thenApply(answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    return answer.nodeId();
                });
    }

    /** Like {@link #sendToBroker}, for any destination. */
    <R extends ApiMessage, T> CompletableFuture<T> send(
            Route route, ApiMessage request, int maxVersion, Class<R> type, Function<R, T> read) {
        RoutedRequest<R, T> routed = new RoutedRequest<>(
                this, route, request, maxVersion, type, read, clock.monotonicMs() + waitLimitMs(route));
        loop.execute(() -> find(routed));
        return routed.answer();
    }

    /** A new controller is always elected, but an operator may name a broker that does not exist. */
    private int waitLimitMs(Route route) {
        return route instanceof ToBroker ? Math.min(timeoutMs, BROKER_WAIT_MS) : timeoutMs;
    }

    private void find(RoutedRequest<?, ?> routed) {
        if (routed.canBeSent(client.metadata())) {
            routed.send(client);
            return;
        }
        // The client itself looks for metadata forever. This probe fails when no broker can be reached, with the
        // reason.
        MetadataRequest probe = MetadataRequest.builder().topics(List.of()).build();
        CompletableFuture<?> unused = sendToAny(probe, MetadataResponse.class).whenComplete((response, failure) -> {
            if (failure == null) {
                await(routed);
            } else {
                routed.fail(failure);
            }
        });
    }

    /** Sends the request when newer metadata has the address of its broker, or fails it at the deadline. */
    void await(RoutedRequest<?, ?> routed) {
        waiting.add(routed);
        client.refreshMetadata();
        loop.schedule(Math.max(0, routed.deadlineMs() - clock.monotonicMs()), () -> {
            if (waiting.remove(routed)) {
                // The request was never sent; a timeout error would suggest that it may have succeeded.
                routed.fail(new ApiException(
                        ErrorCode.NETWORK_EXCEPTION,
                        "the cluster has had no " + routed.route().name() + " for " + waitLimitMs(routed.route())
                                + " ms"));
            }
        });
    }

    private void resumeWaiting(ClusterMetadata metadata) {
        List<RoutedRequest<?, ?>> resumed =
                waiting.stream().filter(routed -> routed.canBeSent(metadata)).toList();
        waiting.removeAll(resumed);
        if (!waiting.isEmpty()) {
            client.refreshMetadata();
        }
        resumed.forEach(routed -> routed.send(client));
    }

    /**
     * Runs an attempt, and repeats it after a short delay for as long as it fails with a retriable error.
     *
     * @param attempt begins on the client's loop
     */
    <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        long deadlineMs = clock.monotonicMs() + timeoutMs;
        loop.execute(() -> retry(attempt, deadlineMs, result));
        return result;
    }

    private <T> void retry(Supplier<CompletableFuture<T>> attempt, long deadlineMs, CompletableFuture<T> result) {
        CompletableFuture<?> unused = attempt.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
                return;
            }
            Throwable reason = Futures.unwrap(failure);
            boolean isRetriable =
                    reason instanceof ApiException refused && refused.error().isRetriable();
            if (isRetriable && !isPast(deadlineMs)) {
                loop.schedule(RETRY_MS, () -> retry(attempt, deadlineMs, result));
            } else {
                result.completeExceptionally(reason);
            }
        });
    }

    boolean isPast(long deadlineMs) {
        return clock.monotonicMs() >= deadlineMs;
    }

    int timeoutMs() {
        return timeoutMs;
    }

    /** The exception for a request without a response. */
    RuntimeException exception(RpcFailure failure) {
        if (failure.isAuthenticationFailure()) {
            return new ApiException(ErrorCode.SASL_AUTHENTICATION_FAILED, failure.toString());
        }
        return switch (failure.kind()) {
            case TIMEOUT -> new ApiException(ErrorCode.REQUEST_TIMED_OUT, failure.message());
            case UNSUPPORTED_VERSION -> new ApiException(ErrorCode.UNSUPPORTED_VERSION, failure.message());
            case INVALID_REQUEST -> new ApiException(ErrorCode.INVALID_REQUEST, failure.toString());
            default -> unreachable(failure);
        };
    }

    private UnreachableException unreachable(RpcFailure failure) {
        String reason = reason(failure);
        String peer = WrongListener.describe(failure, reason, security);
        return peer == null
                ? new UnreachableException(addresses, reason, failure.cause())
                : new UnreachableException(
                        (addressCount == 1 ? "" : "a broker of ") + addresses + " " + peer, failure.cause(), true);
    }

    /** The exception for an unanswered routed request; retriable if another broker may take over. */
    RuntimeException exception(Route route, RpcFailure failure) {
        if (route instanceof ToBroker broker) {
            switch (failure.kind()) {
                case DISCONNECTED, NO_BROKER -> {
                    return new ApiException(ErrorCode.NETWORK_EXCEPTION, broker.noResponseMessage(reason(failure)));
                }
                case TIMEOUT -> {
                    return new ApiException(ErrorCode.REQUEST_TIMED_OUT, broker.noResponseMessage(failure.message()));
                }
                default -> {}
            }
        }
        return exception(failure);
    }

    private static String reason(RpcFailure failure) {
        Throwable root = failure.cause();
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        String message = root == null ? null : root.getMessage();
        return message == null
                ? failure.message()
                : SYSTEM_CALL.matcher(message).replaceFirst("");
    }
}
