package io.moldau.broker.control;

import io.moldau.broker.metadata.ProducerIds;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.controller.store.ProducerIdBlocks;
import io.moldau.controller.store.StoreError;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AllocateProducerIdsRequest;
import io.moldau.protocol.message.AllocateProducerIdsResponse;
import io.moldau.protocol.message.ApiMessage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Requests blocks of producer ids for this broker from the controller. A controller before Kafka 3.0 allocates none;
 * beside it, each broker takes its blocks from the store. On the controller loop.
 */
public final class ProducerIdRequests implements ProducerIds.Allocator {

    /** After this long without a controller, waiting producers get a retriable error. */
    private static final long TIMEOUT_MS = 5_000;

    private static final AllocateProducerIdsResponse UNSUPPORTED = AllocateProducerIdsResponse.builder()
            .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
            .build();

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final ControllerChannel controller;
    private final ProducerIdBlocks stored;

    /** @param brokerEpoch of this broker's registration; read on the loop */
    public ProducerIdRequests(
            int brokerId, LongSupplier brokerEpoch, ControllerChannel controller, MetadataStore store) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.controller = controller;
        this.stored = new ProducerIdBlocks(store);
    }

    @Override
    public void allocate(Consumer<Outcome<ProducerIdBlock>> done) {
        AllocateProducerIdsRequest request = AllocateProducerIdsRequest.builder()
                .brokerId(brokerId)
                .brokerEpoch(brokerEpoch.getAsLong())
                .build();
        controller.send(ControllerCall.of(request).orElse(UNSUPPORTED), TIMEOUT_MS, answer -> {
            if (answer.isEmpty()) {
                done.accept(Outcome.refused(StoreError.FAILED, "no controller answers"));
            } else if (answer.get().equals(UNSUPPORTED)) {
                stored.allocate(brokerId, done);
            } else {
                done.accept(block(answer.get()));
            }
        });
    }

    private static Outcome<ProducerIdBlock> block(ApiMessage answer) {
        AllocateProducerIdsResponse response = (AllocateProducerIdsResponse) answer;
        ErrorCode error = ErrorCode.of(response.errorCode());
        long firstId = response.producerIdStart();
        return error == ErrorCode.NONE
                ? Outcome.done(new ProducerIdBlock(firstId, firstId + response.producerIdLen()))
                : Outcome.refused(StoreError.FAILED, "the controller allocated no producer ids: " + error);
    }
}
