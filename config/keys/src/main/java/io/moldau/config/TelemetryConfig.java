package io.moldau.config;

/**
 * The bounds on the metrics that clients push to a broker (KIP-714).
 *
 * @param maxPushBytes of the metrics in one request, as they are sent
 * @param maxSeries of one client
 * @param memoryBytes for the series of all clients, by an estimate
 */
public record TelemetryConfig(boolean isEnabled, int maxPushBytes, int maxClients, int maxSeries, long memoryBytes) {

    private static final int MAX_EXPANSION = 8;

    /** Reads a broker's settings. */
    public static TelemetryConfig of(Settings broker) {
        return new TelemetryConfig(
                broker.getBoolean("moldau.telemetry.enable"),
                broker.getInt("telemetry.max.bytes"),
                broker.getInt("moldau.telemetry.max.clients"),
                broker.getInt("moldau.telemetry.max.series"),
                broker.getLong("moldau.telemetry.memory.bytes"));
    }

    /** The most bytes of one push after decompression. */
    public int maxDecompressedBytes() {
        return (int) Math.min(1 << 30, (long) maxPushBytes * MAX_EXPANSION);
    }
}
