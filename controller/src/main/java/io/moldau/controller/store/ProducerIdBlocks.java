package io.moldau.controller.store;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Allocates blocks of producer ids, unique in the cluster forever. */
public final class ProducerIdBlocks {

    private static final int MAX_ATTEMPTS = 10;

    private final MetadataStore store;

    public ProducerIdBlocks(MetadataStore store) {
        this.store = store;
    }

    /**
     * Allocates the next block to {@code brokerId}. If the answer is lost, the block is never used, which does no harm.
     */
    public void allocate(int brokerId, Consumer<Outcome<ProducerIdBlock>> done) {
        attempt(brokerId, 0, done, MAX_ATTEMPTS);
    }

    /**
     * Continues above every id that the cluster may have allocated, in a store that was restored or rebuilt. A log
     * would take the first batches of a producer with a used id for duplicates. No cluster uses a thousand ids in a
     * millisecond, so the time gives a bound that also holds when the same backup is restored twice.
     *
     * @param nowMs since 1970
     */
    public void skipUsed(int brokerId, long nowMs, Consumer<Outcome<ProducerIdBlock>> done) {
        attempt(brokerId, nowMs * ProducerIdBlock.SIZE, done, MAX_ATTEMPTS);
    }

    private void attempt(int brokerId, long minId, Consumer<Outcome<ProducerIdBlock>> done, int attemptsLeft) {
        store.read(StorePaths.PRODUCER_ID_BLOCK, outcome -> {
            Outcome<Long> next = outcome.map(node -> node.filter(n -> n.data().length > 0)
                    .map(n -> ProducerIdBlockNode.decode(n.data()).lastId() + 1)
                    .orElse(0L));
            if (!next.isDone()) {
                done.accept(next.refusal());
                return;
            }
            Optional<StoredNode> last = outcome.value();
            long firstId = Math.max(minId, next.value());
            if (firstId > Long.MAX_VALUE - ProducerIdBlock.SIZE) {
                done.accept(Outcome.refused(StoreError.FAILED, "producer ids are exhausted"));
                return;
            }
            ProducerIdBlock block = new ProducerIdBlock(firstId, firstId + ProducerIdBlock.SIZE);
            byte[] data = new ProducerIdBlockNode(brokerId, firstId, block.endId() - 1).encode();
            StoreOp write = last.isPresent()
                    ? StoreOp.set(StorePaths.PRODUCER_ID_BLOCK, data, last.get().version())
                    : StoreOp.create(StorePaths.PRODUCER_ID_BLOCK, data);
            store.commit(List.of(write), written -> {
                boolean raced =
                        written.failedWith(StoreError.BAD_VERSION) || written.failedWith(StoreError.NODE_EXISTS);
                if (raced && attemptsLeft > 1) {
                    attempt(brokerId, minId, done, attemptsLeft - 1);
                } else {
                    done.accept(written.map(results -> block));
                }
            });
        });
    }
}
