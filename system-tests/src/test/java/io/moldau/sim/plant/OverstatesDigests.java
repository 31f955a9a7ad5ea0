package io.moldau.sim.plant;

import io.moldau.controller.cluster.TopicDigest;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;

/** A broker that has missed changes names the digest that the store has when the bug is planted. */
public final class OverstatesDigests extends FrameEditor {

    private final TopicDigest stored;

    public OverstatesDigests(TopicDigest stored) {
        super(ApiKey.UPDATE_METADATA);
        this.stored = stored;
    }

    @Override
    ApiMessage editResponse(String from, String to, ApiMessage request, ApiMessage response) {
        return ((UpdateMetadataRequest) request).wantsDigest()
                ? Rows.with((UpdateMetadataResponse) response, "digest", stored.sums())
                : response;
    }
}
