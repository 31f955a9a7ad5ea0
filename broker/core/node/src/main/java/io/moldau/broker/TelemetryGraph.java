package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.telemetry.GetTelemetrySubscriptionsHandler;
import io.moldau.broker.api.telemetry.PushTelemetryHandler;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.telemetry.Telemetry;
import io.moldau.broker.telemetry.TelemetryRelations;
import java.util.List;

/** The part of a broker's graph that takes the metrics of clients. While that is off, it has only an empty relation. */
record TelemetryGraph(BrokerContext broker, Telemetry telemetry) implements Part {

    static TelemetryGraph of(BrokerContext broker) {
        BrokerPorts ports = broker.ports();
        Telemetry telemetry = new Telemetry(
                broker.config().settings(),
                ports.threads().partitionLoops().get(0),
                ports.threads().conversionThreads(),
                ports.clock());
        if (telemetry.config().isEnabled()) {
            broker.configs().subscriptions().listen(telemetry::subscribe);
        }
        return new TelemetryGraph(broker, telemetry);
    }

    /** With the metadata, the broker has read the subscriptions. */
    @Override
    public List<ApiHandler<?>> handlers() {
        if (!telemetry.config().isEnabled()) {
            return List.of();
        }
        return List.of(
                broker.awaitingMetadata(new GetTelemetrySubscriptionsHandler(
                        telemetry, broker.ports().random())),
                broker.awaitingMetadata(new PushTelemetryHandler(telemetry)));
    }

    @Override
    public List<Source<?>> relations() {
        return new TelemetryRelations(broker.id(), telemetry.metrics()).sources();
    }
}
