package io.moldau.broker.partition;

/** The metrics of the ISRs of all partitions that this broker leads. */
public enum IsrMetric {
    SHRINKS("IsrShrinksPerSec"),
    EXPANDS("IsrExpandsPerSec"),
    FAILED_UPDATES("FailedIsrUpdatesPerSec");

    private final String metricName;

    IsrMetric(String metricName) {
        this.metricName = metricName;
    }

    /** The name of Kafka's metric. */
    public String metricName() {
        return metricName;
    }
}
