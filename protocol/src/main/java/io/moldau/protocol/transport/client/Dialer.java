package io.moldau.protocol.transport.client;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Transport;

/**
 * The dependencies of a client's connections.
 *
 * @param loop owns the connections, which may be used on that loop only
 * @param calls the metrics of the connections
 * @param features receives the features that brokers report
 */
public record Dialer(
        Transport transport, Clock clock, Loop loop, RpcOptions options, CallMetrics calls, ClusterFeatures features) {

    /** A dialer whose counts are not published. */
    public Dialer(Transport transport, Clock clock, Loop loop, RpcOptions options) {
        this(transport, clock, loop, options, new CallMetrics(), new ClusterFeatures());
    }

    /** A copy whose connections report to {@code metrics}. */
    Dialer countedBy(CallMetrics metrics) {
        return new Dialer(transport, clock, loop, options, metrics, features);
    }
}
