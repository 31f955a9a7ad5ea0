package io.moldau.broker.api.stray;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.stray.StrayChanges;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.AlterStrayRequest;
import io.moldau.protocol.message.AlterStrayResponse;

/** Answers AlterStray: one step of adopting or discarding a stray. Stateless. */
public final class AlterStrayHandler implements ApiHandler<AlterStrayRequest> {

    private final StrayChanges changes;

    public AlterStrayHandler(StrayChanges changes) {
        this.changes = changes;
    }

    @Override
    public void handle(Request request, AlterStrayRequest message) {
        StrayCalls.answer(
                request,
                changes.loop(),
                () -> changes.apply(message)
                        .thenApply(done -> AlterStrayResponse.builder().build()));
    }
}
