package io.moldau.sim.plant;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.store.FactText;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import java.util.List;

/** Brokers derive other states from a death than the controller does. */
public final class DerivesDifferently extends FrameEditor {

    private final boolean claimsSuccess;

    /** @param claimsSuccess whether they also hide that their digests differ */
    public DerivesDifferently(boolean claimsSuccess) {
        super(ApiKey.UPDATE_METADATA);
        this.claimsSuccess = claimsSuccess;
    }

    @Override
    ApiMessage editRequest(String from, String to, ApiMessage request) {
        UpdateMetadataRequest update = (UpdateMetadataRequest) request;
        if (update.fact().isEmpty() || !(FactText.decode(update.fact()) instanceof BrokerFact.Death death)) {
            return request;
        }
        // So the receiver would also lead the partitions that go to the controller's broker.
        var other = new BrokerFact.Death(death.controllerEpoch(), death.dead(), List.of(update.controllerId()));
        return Rows.with(update, "fact", FactText.encode(other));
    }

    @Override
    ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
        return claimsSuccess ? Rows.with((UpdateMetadataResponse) response, "hasDerived", true) : response;
    }
}
