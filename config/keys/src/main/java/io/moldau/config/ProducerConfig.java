package io.moldau.config;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A producer's configuration: immutable and validated as a whole.
 *
 * @param client how to reach the cluster
 * @param acks 0 for none, 1 for the leader, -1 for all in-sync replicas
 * @param idempotent whether retries neither duplicate nor reorder records
 * @param compressionType none, gzip, snappy, lz4 or zstd
 * @param compressionLevel of the chosen codec; -1 for its own default
 * @param batchBytes size at which a batch is sent
 * @param lingerMs how long a batch waits for more records
 * @param bufferBytes memory for records that wait to be sent
 * @param maxBlockMs how long send may wait for metadata or memory
 * @param maxRequestBytes largest record, and largest request
 * @param deliveryTimeoutMs how long a record may take from send to its acknowledgement, retries included
 * @param ignoreKeys whether records with a key are partitioned like those without
 * @param transactionalId null for a non-transactional producer
 * @param transactionTimeoutMs after which the coordinator aborts an open transaction
 * @param warnings unknown keys and keys without effect, for the log
 */
public record ProducerConfig(
        ClientConfig client,
        short acks,
        boolean idempotent,
        int retries,
        int maxInFlightRequests,
        String compressionType,
        int compressionLevel,
        int batchBytes,
        long lingerMs,
        long bufferBytes,
        long maxBlockMs,
        int maxRequestBytes,
        int deliveryTimeoutMs,
        boolean ignoreKeys,
        @Nullable String transactionalId,
        int transactionTimeoutMs,
        List<String> warnings) {

    /**
     * A broker remembers the last five batches of a producer: with more requests in flight it could not detect
     * duplicates.
     */
    private static final int MAX_IN_FLIGHT_IDEMPOTENT = 5;

    private static final int DEFAULT_TRANSACTION_TIMEOUT_MS = 60_000;

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated use {@link #of}; this configuration has no transactions
     */
    @Deprecated(since = "0.3.0")
    public ProducerConfig(
            ClientConfig client,
            short acks,
            boolean idempotent,
            int retries,
            int maxInFlightRequests,
            String compressionType,
            int compressionLevel,
            int batchBytes,
            long lingerMs,
            long bufferBytes,
            long maxBlockMs,
            int maxRequestBytes,
            int deliveryTimeoutMs,
            boolean ignoreKeys,
            List<String> warnings) {
        this(
                client,
                acks,
                idempotent,
                retries,
                maxInFlightRequests,
                compressionType,
                compressionLevel,
                batchBytes,
                lingerMs,
                bufferBytes,
                maxBlockMs,
                maxRequestBytes,
                deliveryTimeoutMs,
                ignoreKeys,
                null,
                DEFAULT_TRANSACTION_TIMEOUT_MS,
                warnings);
    }

    /**
     * Reads and validates a producer's properties.
     *
     * @throws ConfigException with every problem, if there is any
     */
    public static ProducerConfig of(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        validation.values(KeyTable.producer(), properties);
        validation.throwIfRefused();
        Settings settings = Settings.of(KeyTable.producer(), properties);
        String codec = settings.getString("compression.type");
        ProducerConfig config = new ProducerConfig(
                ClientConfig.of(settings, validation),
                acks(settings),
                idempotent(settings, validation),
                settings.getInt("retries"),
                settings.getInt("max.in.flight.requests.per.connection"),
                codec,
                settings.compressionLevel(codec),
                settings.getInt("batch.size"),
                lingerMs(settings),
                settings.getLong("buffer.memory"),
                settings.getLong("max.block.ms"),
                settings.getInt("max.request.size"),
                deliveryTimeoutMs(settings, validation),
                settings.getBoolean("partitioner.ignore.keys"),
                settings.findString("transactional.id"),
                settings.getInt("transaction.timeout.ms"),
                validation.warnings());
        if (config.transactionalId() != null && !config.idempotent()) {
            validation.problem(
                    "transactional.id=" + config.transactionalId() + ": needs enable.idempotence=true, and acks=all");
        }
        validation.throwIfRefused();
        return config;
    }

    /** The value of {@code partitioner.class}; null for the built-in partitioner. */
    public @Nullable String partitionerClass() {
        // A program that calls the constructor passes a ClientConfig that lacks the producer's keys.
        String name = client.settings().written("partitioner.class");
        return name == null || name.isBlank() ? null : name.strip();
    }

    private static short acks(Settings settings) {
        String acks = settings.getString("acks");
        return acks.equals("all") ? -1 : Short.parseShort(acks);
    }

    /** On unless another setting excludes it; an explicit true together with such a setting is a problem. */
    private static boolean idempotent(Settings settings, ConfigValidation validation) {
        boolean wanted = settings.getBoolean("enable.idempotence");
        boolean explicit = settings.isSet("enable.idempotence");
        boolean possible = true;
        if (acks(settings) != -1) {
            possible = false;
            refuseIf(wanted && explicit, validation, "acks=" + settings.getString("acks") + ": must be all");
        }
        if (settings.getInt("retries") == 0) {
            possible = false;
            refuseIf(wanted && explicit, validation, "retries=0: must be at least 1");
        }
        int inFlight = settings.getInt("max.in.flight.requests.per.connection");
        if (inFlight > MAX_IN_FLIGHT_IDEMPOTENT) {
            possible = false;
            refuseIf(
                    wanted,
                    validation,
                    "max.in.flight.requests.per.connection=" + inFlight + ": must be at most "
                            + MAX_IN_FLIGHT_IDEMPOTENT);
        }
        return wanted && possible;
    }

    private static void refuseIf(boolean refused, ConfigValidation validation, String problem) {
        if (refused) {
            validation.problem(problem + ", as enable.idempotence=true");
        }
    }

    /** No delivery timeout is longer than this limit, which keeps sums of times from overflowing. */
    private static long lingerMs(Settings settings) {
        return Math.min(settings.getLong("linger.ms"), Integer.MAX_VALUE);
    }

    /** At least linger.ms plus request.timeout.ms: a lower default is raised, a lower explicit value is a problem. */
    private static int deliveryTimeoutMs(Settings settings, ConfigValidation validation) {
        int timeoutMs = settings.getInt("delivery.timeout.ms");
        long leastMs = lingerMs(settings) + settings.getInt("request.timeout.ms");
        if (timeoutMs >= leastMs) {
            return timeoutMs;
        }
        if (settings.isSet("delivery.timeout.ms")) {
            validation.problem("delivery.timeout.ms=" + timeoutMs
                    + ": must be at least linger.ms + request.timeout.ms = " + leastMs);
        }
        return (int) Math.min(leastMs, Integer.MAX_VALUE);
    }
}
