package io.moldau.broker.maintenance.scan;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.PlanScanRequest;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicas that one scan can use, and its connections to their brokers. On the scans' loop. Each callback runs once
 * and later, with an error response if the broker does not answer; none runs after {@link #close}.
 */
final class ScanReplicas {
    /** How long a scan waits for a partition that no replica serves: several failovers. */
    static final long UNAVAILABLE_MS = 30_000;

    /** The pause before a broker is asked again after an error. */
    static final int RETRY_MS = 500;

    private static final int REQUEST_TIMEOUT_MS = 15_000;

    private final ScanContext context;
    private final Loop loop;
    private final String topic;
    private final Lifetime lifetime = new Lifetime();
    private final BrokerCalls calls;

    /** Brokers without the APIs of scans, such as Apache Kafka. */
    private final Set<Integer> unsupported = new HashSet<>();

    /** @param loop runs the callbacks, and fails the scan if one throws */
    ScanReplicas(ScanContext context, Loop loop, String topic) {
        this.loop = loop;
        this.context = context;
        this.topic = topic;
        int maxInFlight = context.peers().dialer().options().maxInFlight();
        // A broker that hangs in the handshake must fail its calls well before a partition counts as unavailable.
        this.calls = new BrokerCalls(context.peers().withLimits(REQUEST_TIMEOUT_MS, maxInFlight), RETRY_MS);
    }

    /**
     * The live in-sync replicas that can scan, the leader first; none while there is no leader. The log of the first
     * one defines which records exist, because each replica applies retention and compaction at its own time.
     *
     * @throws ApiException if waiting for a replica is useless
     */
    List<Integer> of(int partition) {
        MetadataImage image = context.metadata().get();
        PartitionMetadata state = image.partition(topic, partition);
        if (state == null) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, name(partition) + " does not exist");
        }
        if (unsupported.containsAll(state.replicas())) {
            throw new ApiException(
                    ErrorCode.REPLICA_NOT_AVAILABLE,
                    name(partition)
                            + " has replicas only on brokers that cannot scan, such as Apache Kafka: use moldau consume");
        }
        return !image.isLive(state.leader())
                ? List.of()
                : Stream.concat(Stream.of(state.leader()), state.isr().stream())
                        .distinct()
                        .filter(broker -> image.isLive(broker) && !unsupported.contains(broker))
                        .toList();
    }

    /** Whether the leader cannot scan, so that a follower has to take its place. */
    boolean needsFollower(int partition) {
        PartitionMetadata state = context.metadata().get().partition(topic, partition);
        return state != null && unsupported.contains(state.leader());
    }

    String name(int partition) {
        return new TopicPartition(topic, partition).toString();
    }

    /** The failure of a scan that has waited {@link #UNAVAILABLE_MS} for a partition. */
    ApiException unavailable(int partition, @Nullable String lastError) {
        return new ApiException(
                ErrorCode.REPLICA_NOT_AVAILABLE,
                "cannot read " + name(partition) + ": "
                        + Objects.requireNonNullElse(
                                lastError, "it has no leader, or no in-sync replica that can scan"));
    }

    void plan(int broker, PlanScanRequest request, Consumer<PlanScanResponse> done) {
        if (broker == context.brokerId()) {
            context.local().plan(request, later(done));
        } else {
            send(broker, request, PlanScanResponse.class, ReplicaScanner::planFailure, later(done));
        }
    }

    void step(int broker, ScanStepRequest request, Consumer<ScanStepResponse> done) {
        if (broker == context.brokerId()) {
            context.local().step(request, later(done));
        } else {
            send(broker, request, ScanStepResponse.class, ReplicaScanner::stepFailure, later(done));
        }
    }

    private <R> Consumer<R> later(Consumer<R> done) {
        return response -> loop.execute(lifetime.bind(() -> done.accept(response)));
    }

    private <R extends ApiMessage> void send(
            int broker, ApiMessage request, Class<R> type, Function<ApiException, R> failure, Consumer<R> done) {
        calls.send(broker, request, type, REQUEST_TIMEOUT_MS, done, cause -> {
            if (cause.kind() == RpcFailure.Kind.UNSUPPORTED_VERSION) {
                unsupported.add(broker);
            }
            String reason = cause.equals(BrokerCalls.NOT_LIVE) ? "its address is unknown" : cause.toString();
            done.accept(failure.apply(new ApiException(ErrorCode.NETWORK_EXCEPTION, reason)));
        });
    }

    /** Runs a task after {@link #RETRY_MS}, unless the scan has ended by then. */
    void retryLater(Runnable task) {
        loop.schedule(RETRY_MS, lifetime.bind(task));
    }

    void close() {
        lifetime.end();
        calls.disconnect();
    }
}
