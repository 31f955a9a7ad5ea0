package io.moldau.broker.network;

/** The measurements of each request. The other times add up to {@link #TOTAL_TIME}. */
public enum RequestMetric {
    /** From the arrival of the request until the kernel has the response. */
    TOTAL_TIME("TotalTimeMs"),
    /** Until earlier requests of the connection are answered. */
    REQUEST_QUEUE_TIME("RequestQueueTimeMs"),
    /** While this broker handles the request. */
    LOCAL_TIME("LocalTimeMs"),
    /** While the request is parked: it waits for replicas, records, members or the controller. */
    REMOTE_TIME("RemoteTimeMs"),
    /** While the response is held back because of a quota. */
    THROTTLE_TIME("ThrottleTimeMs"),
    /** Until earlier responses of the connection are sent. */
    RESPONSE_QUEUE_TIME("ResponseQueueTimeMs"),
    /** Until the kernel has the response. */
    RESPONSE_SEND_TIME("ResponseSendTimeMs"),
    REQUEST_BYTES("RequestBytes");

    private final String metricName;

    RequestMetric(String metricName) {
        this.metricName = metricName;
    }

    /** The name of Kafka's metric. */
    public String metricName() {
        return metricName;
    }
}
