package io.moldau.broker.network;

/** The metrics of the connections of a listener. */
public enum ConnectionMetric {
    CREATED,
    CLOSED,
    /** Closed because the client sent a request after the end of its SASL session. */
    EXPIRED,
    AUTHENTICATED,
    AUTHENTICATION_FAILED,
    REAUTHENTICATED,
    REAUTHENTICATION_FAILED,
    BYTES_IN,
    BYTES_OUT,
    REQUESTS,
    RESPONSES,
    /** Requests that failed because of a defect of this broker. */
    DEFECTS
}
