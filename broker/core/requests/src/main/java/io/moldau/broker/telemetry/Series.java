package io.moldau.broker.telemetry;

import java.util.Map;

/**
 * The latest value of one metric of a client. Immutable. The client has chosen all the text.
 *
 * @param labels sorted by their names, which have only ASCII letters, digits and underscores; no value is empty
 * @param isCounter whether the value only grows while the client runs
 * @param value may be NaN or infinite
 */
public record Series(String metric, Map<String, String> labels, boolean isCounter, double value) {

    /** The most bytes that are kept of a name or a value. */
    static final int MAX_TEXT_BYTES = 256;

    static final int MAX_LABELS = 16;

    private static final int BYTES_BESIDE_TEXT = 200;
    private static final int BYTES_OF_LABEL = 130;

    /** An estimate of its heap, as if it shared nothing. */
    long bytes() {
        long bytes = BYTES_BESIDE_TEXT + 2L * metric.length();
        for (Map.Entry<String, String> label : labels.entrySet()) {
            bytes += BYTES_OF_LABEL
                    + 2L * (label.getKey().length() + label.getValue().length());
        }
        return bytes;
    }
}
