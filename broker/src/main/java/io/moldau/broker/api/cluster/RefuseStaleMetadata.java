package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.GuardedHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.MetadataRequest;
import java.util.function.BooleanSupplier;

/**
 * Closes the connection of a client that asks for metadata while the cluster goes on without this broker. A consumer
 * that is connected to a former leader alone would otherwise hear for ever that it still leads; now it asks another.
 */
public final class RefuseStaleMetadata extends GuardedHandler<MetadataRequest> {

    private final BooleanSupplier isCutOff;

    /** @param isCutOff called on the loops of the connections */
    public RefuseStaleMetadata(ApiHandler<MetadataRequest> guarded, BooleanSupplier isCutOff) {
        super(guarded);
        this.isCutOff = isCutOff;
    }

    @Override
    public void handle(Request request, MetadataRequest message) {
        if (isCutOff.getAsBoolean()) {
            request.disconnect("this broker cannot reach the leader of the quorum, so its metadata is stale");
        } else {
            guarded.handle(request, message);
        }
    }
}
