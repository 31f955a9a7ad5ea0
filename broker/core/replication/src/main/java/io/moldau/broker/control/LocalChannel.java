package io.moldau.broker.control;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.ChannelMetrics;
import io.moldau.protocol.message.ApiMessage;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the controller's requests to the broker in the same process, without the network; the controller reaches
 * other brokers through another channel. On the controller loop.
 */
public final class LocalChannel implements BrokerChannel {

    private final int brokerId;
    private final ControllerRequests controllerRequests;
    private final BrokerChannel others;
    private final ChannelMetrics metrics;

    /** The metrics of the requests to this broker, which do not wait; null while it is not the controller. */
    private ChannelMetrics.@Nullable Requests own;

    public LocalChannel(
            int brokerId, ControllerRequests controllerRequests, BrokerChannel others, ChannelMetrics metrics) {
        this.brokerId = brokerId;
        this.controllerRequests = controllerRequests;
        this.others = others;
        this.metrics = metrics;
    }

    @Override
    public void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused) {
        boolean isConnected = live.stream().anyMatch(broker -> broker.id() == brokerId);
        if (isConnected && own == null) {
            own = metrics.open(brokerId);
        } else if (!isConnected && own != null) {
            metrics.close(brokerId);
            own = null;
        }
        others.connect(live.stream().filter(broker -> broker.id() != brokerId).toList(), onRefused);
    }

    @Override
    public void send(int toBroker, ApiMessage request, Consumer<ApiMessage> onResponse) {
        if (toBroker == brokerId) {
            if (own != null) {
                own.queueing().record(0);
            }
            controllerRequests.handle(request, onResponse);
        } else {
            others.send(toBroker, request, onResponse);
        }
    }

    @Override
    public void replace(int toBroker, ApiMessage request, ApiMessage shorter) {
        others.replace(toBroker, request, shorter);
    }

    @Override
    public void probe(BrokerRegistration broker, Consumer<ProbeResult> reached) {
        others.probe(broker, reached);
    }
}
