package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeBrokerRequest;
import io.moldau.protocol.message.DescribeBrokerResponse;
import io.moldau.protocol.runtime.Clock;

/**
 * Answers which broker this is, its version and its time of day: a client compares them with what the cluster's
 * metadata says, and with its own clock. An API of Moldau's own, for its command line.
 */
public final class DescribeBrokerHandler implements ApiHandler<DescribeBrokerRequest> {

    private final int brokerId;
    private final Clock clock;

    public DescribeBrokerHandler(int brokerId, Clock clock) {
        this.brokerId = brokerId;
        this.clock = clock;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_BROKER;
    }

    @Override
    public boolean isOurs() {
        return true;
    }

    @Override
    public void handle(Request request, DescribeBrokerRequest message) {
        request.respond(DescribeBrokerResponse.builder()
                .brokerId(brokerId)
                .softwareVersion(ClientSoftware.VERSION)
                .wallClockMs(clock.wallMs())
                .build());
    }

    @Override
    public ApiMessage failure(DescribeBrokerRequest message, ApiException error) {
        return DescribeBrokerResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
