package io.moldau.broker.metadata;

import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out producer ids from blocks that belong to this broker alone. It requests the first block on first use,
 * and the next block when the current one is nearly used up, so that producers do not wait. Belongs to one loop; any
 * thread may call {@link #take}.
 */
public final class ProducerIds {

    private static final Logger LOG = LoggerFactory.getLogger(ProducerIds.class);
    static final int MAX_WAITING = 1_000;

    /** With fewer ids than this left, the next block is requested. */
    private static final long PREFETCH_BELOW = ProducerIdBlock.SIZE / 10;

    private static final ProducerIdBlock NONE = new ProducerIdBlock(0, 0);

    private final Loop loop;
    private final Allocator allocator;
    private final Queue<Consumer<OptionalLong>> waiting = new ArrayDeque<>();
    private ProducerIdBlock current = NONE;
    private ProducerIdBlock next = NONE;
    private boolean allocating;

    /** Allocates blocks; called on the loop, and answers there. */
    @FunctionalInterface
    public interface Allocator {

        void allocate(Consumer<Outcome<ProducerIdBlock>> done);
    }

    public ProducerIds(Loop loop, Allocator allocator) {
        this.loop = loop;
        this.allocator = allocator;
    }

    /** Passes an id to {@code callback}, on the loop; empty if none is available at the moment. */
    public void take(Consumer<OptionalLong> callback) {
        loop.run(() -> {
            if (waiting.size() >= MAX_WAITING) {
                callback.accept(OptionalLong.empty());
                return;
            }
            waiting.add(callback);
            serve();
        });
    }

    private void serve() {
        while (!waiting.isEmpty() && advance()) {
            long id = current.firstId();
            current = new ProducerIdBlock(id + 1, current.endId());
            waiting.remove().accept(OptionalLong.of(id));
        }
        if (remaining(current) + remaining(next) <= PREFETCH_BELOW && !allocating) {
            allocating = true;
            allocator.allocate(this::onBlock);
        }
    }

    private boolean advance() {
        if (remaining(current) == 0) {
            current = next;
            next = NONE;
        }
        return remaining(current) > 0;
    }

    private void onBlock(Outcome<ProducerIdBlock> outcome) {
        allocating = false;
        if (outcome.isDone()) {
            next = outcome.value();
            serve();
            return;
        }
        LOG.warn("cannot allocate producer ids: {}", outcome);
        // The waiting clients get a retriable error; their next request allocates a block again.
        while (!waiting.isEmpty()) {
            waiting.remove().accept(OptionalLong.empty());
        }
    }

    private static long remaining(ProducerIdBlock block) {
        return block.endId() - block.firstId();
    }
}
