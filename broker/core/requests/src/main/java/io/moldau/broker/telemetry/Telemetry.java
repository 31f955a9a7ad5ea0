package io.moldau.broker.telemetry;

import io.moldau.broker.telemetry.ClientMetrics.Push;
import io.moldau.config.MetricsSubscription;
import io.moldau.config.Settings;
import io.moldau.config.TelemetryConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.PushTelemetryRequest;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides about the requests of telemetry, and has pushes decoded. Owned by one {@link #loop}, unless a method says
 * otherwise.
 *
 * <p>After any error but four, a Java client pushes nothing until it restarts. So whatever is not the client's fault is
 * THROTTLING_QUOTA_EXCEEDED, after which it tries again in its next interval.
 */
public final class Telemetry {

    private static final Logger LOG = LoggerFactory.getLogger(Telemetry.class);

    /** A client that is forgotten merely gets one request through early. */
    private static final int MAX_PACES = 16_384;

    private static final int MAX_WAITING_PUSHES = 256;
    private static final long MAX_WAITING_BYTES = 16 << 20;

    private final Settings broker;
    private final TelemetryConfig config;
    private final Loop loop;
    private final Background decoders;
    private final Clock clock;
    private final ClientMetrics metrics;

    /** The least recently used comes first. */
    private final Map<Uuid, PushInterval> paces = new LinkedHashMap<>();

    private volatile List<MetricsSubscription> subscriptions = List.of();
    private int waitingPushes;
    private long waitingBytes;

    /** @param decoders must not be slow: the client's later responses wait for that of its push */
    public Telemetry(Settings broker, Loop loop, Background decoders, Clock clock) {
        this.broker = broker;
        this.config = TelemetryConfig.of(broker);
        this.loop = loop;
        this.decoders = decoders;
        this.clock = clock;
        this.metrics = new ClientMetrics(config, loop);
    }

    /** Any thread. */
    public Loop loop() {
        return loop;
    }

    /** Any thread. */
    public TelemetryConfig config() {
        return config;
    }

    /** Any thread. */
    public ClientMetrics metrics() {
        return metrics;
    }

    /** Replaces the subscriptions with the valid ones of those that are stored, by name. On the store's loop. */
    public void subscribe(Map<String, Map<String, String>> stored) {
        List<MetricsSubscription> valid = new ArrayList<>();
        for (Map<String, String> settings : stored.values()) {
            try {
                valid.add(MetricsSubscription.of(settings, broker));
            } catch (IllegalArgumentException e) {
                LOG.warn("a stored subscription is ignored: {}", e.getMessage());
            }
        }
        subscriptions = List.copyOf(valid);
    }

    /** What a client is to push. Any thread. */
    public Terms termsOf(Client client) {
        return Terms.of(client, subscriptions);
    }

    /** Whether a client gets its terms now; the error of the answer. */
    public ErrorCode ask(Client client, Terms terms) {
        return paceOf(client, terms).onAsk(clock.nanos());
    }

    /** Checks a push and keeps its values; {@code done} receives the error of the answer, on the loop. */
    public void push(Client client, Terms terms, PushTelemetryRequest push, Consumer<ErrorCode> done) {
        PushInterval pace = paceOf(client, terms);
        Consumer<ErrorCode> answer = error -> {
            pace.onPushed(error);
            done.accept(error);
        };
        ErrorCode early = pace.onPush(clock.nanos(), push.terminating());
        ErrorCode refusal = early == ErrorCode.NONE ? refusalOf(push, terms) : early;
        if (refusal != ErrorCode.NONE || terms.metrics().isEmpty() || push.metrics().length == 0) {
            answer.accept(refusal);
            return;
        }
        waitingPushes++;
        waitingBytes += push.metrics().length;
        decoders.run(() -> decode(push, terms), loop, (decoded, failure) -> {
            waitingPushes--;
            waitingBytes -= push.metrics().length;
            answer.accept(decoded != null ? keep(client, terms, decoded) : errorOf(Objects.requireNonNull(failure)));
        });
    }

    private PushInterval paceOf(Client client, Terms terms) {
        PushInterval known = paces.remove(client.id());
        PushInterval pace = known != null && known.isFor(client, terms) ? known : new PushInterval(client, terms);
        if (paces.size() == MAX_PACES) {
            paces.remove(paces.keySet().iterator().next());
        }
        paces.put(client.id(), pace);
        return pace;
    }

    private ErrorCode refusalOf(PushTelemetryRequest push, Terms terms) {
        if (push.subscriptionId() != terms.id()) {
            return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
        } else if (push.compressionType() < 0 || push.compressionType() > CompressionType.ZSTD.id()) {
            return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
        } else if (push.metrics().length > config.maxPushBytes()) {
            return ErrorCode.TELEMETRY_TOO_LARGE;
        }
        return waitingPushes < MAX_WAITING_PUSHES && waitingBytes < MAX_WAITING_BYTES
                ? ErrorCode.NONE
                : ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    }

    /** On a thread of the decoders. */
    private Otlp.Decoded decode(PushTelemetryRequest push, Terms terms) {
        CompressionType compression = CompressionType.ofAttributes(push.compressionType());
        ByteBuffer data = ByteBuffer.wrap(push.metrics());
        if (compression != CompressionType.NONE) {
            try (Codecs codecs = new Codecs()) {
                data = codecs.decompress(compression, data, 0, data.limit(), config.maxDecompressedBytes());
            }
        }
        return Otlp.decode(data, terms::asksFor, config.maxSeries());
    }

    private ErrorCode keep(Client client, Terms terms, Otlp.Decoded decoded) {
        metrics.countDropped(decoded.dropped());
        return decoded.series().isEmpty()
                        || metrics.put(new Push(client, clock.wallMs(), decoded.series()), terms.lifetimeMs())
                ? ErrorCode.NONE
                : ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    }

    private static ErrorCode errorOf(Throwable failure) {
        if (failure instanceof InvalidBatchException invalid) {
            return invalid.defect() == BatchDefect.DECOMPRESSED_TOO_LARGE
                    ? ErrorCode.TELEMETRY_TOO_LARGE
                    : ErrorCode.INVALID_RECORD;
        } else if (failure instanceof Proto.Malformed) {
            return ErrorCode.INVALID_RECORD;
        } else if (failure instanceof ApiException refusal
                && refusal.error() == ErrorCode.UNSUPPORTED_COMPRESSION_TYPE) {
            return refusal.error();
        }
        LOG.warn("cannot decode the metrics of a client", failure);
        return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    }
}
