package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.metadata.FormerBrokers;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.message.DescribeBrokerRequest;
import io.moldau.protocol.message.DescribeBrokerResponse;
import io.moldau.protocol.message.DescribeBrokerResponse.DescribedAlarm;
import io.moldau.protocol.message.DescribeBrokerResponse.FormerBroker;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import java.util.List;

/**
 * Answers which broker this is, its version and its time of day: a client compares them with what the cluster's
 * metadata says, and with its own clock. The answer has the broker's alarms as well, and the last addresses of the
 * brokers that are no longer live: one that still runs has an alarm that says why. An API of Moldau's own, for its
 * command line.
 */
public final class DescribeBrokerHandler implements ApiHandler<DescribeBrokerRequest> {

    private final int brokerId;
    private final Clock clock;
    private final Alarms alarms;
    private final FormerBrokers former;

    public DescribeBrokerHandler(int brokerId, Clock clock, Alarms alarms, FormerBrokers former) {
        this.brokerId = brokerId;
        this.clock = clock;
        this.alarms = alarms;
        this.former = former;
    }

    @Override
    public void handle(Request request, DescribeBrokerRequest message) {
        request.respond(DescribeBrokerResponse.builder()
                .brokerId(brokerId)
                .softwareVersion(ClientSoftware.VERSION)
                .wallClockMs(clock.wallMs())
                .alarms(alarms.raised().stream()
                        .map(alarm -> new DescribedAlarm(
                                alarm.name(), (byte) alarm.level().code(), alarm.problem(), alarm.remedy()))
                        .toList())
                .formerBrokers(formerBrokers(request.listener()))
                .build());
    }

    private List<FormerBroker> formerBrokers(String listener) {
        return former.list().stream()
                .flatMap(broker -> broker.endpoint(listener).stream()
                        .map(endpoint -> new FormerBroker(broker.id(), endpoint.host(), endpoint.port())))
                .toList();
    }
}
