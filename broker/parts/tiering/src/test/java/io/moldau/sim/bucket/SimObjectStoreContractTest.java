package io.moldau.sim.bucket;

import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.ObjectStoreContract;
import io.moldau.sim.runtime.Timeline;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;

@NullUnmarked
class SimObjectStoreContractTest extends ObjectStoreContract {
    private final Timeline timeline = new Timeline();

    @Override
    protected ObjectStore open() {
        return new SimObjectStore(timeline).in(timeline.process());
    }

    @Override
    protected <T> T await(CompletableFuture<T> future) throws Exception {
        timeline.runReady();
        return super.await(future);
    }
}
