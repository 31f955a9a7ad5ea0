package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.store.DigestNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topics for a new controller. It takes those of its own broker that the {@link DigestNode} confirms, and reads
 * the others. The new controller then knows what the last one knew, and notices the writes of tools as that one would have: {@link
 * TopicWatcher} reads the topics' nodes, and each write of a partition's state checks its version. On the controller's loop, for one use.
 */
final class TopicTakeOver {

    private static final Logger LOG = LoggerFactory.getLogger(TopicTakeOver.class);

    private final int brokerId;
    private final EpochReads reads;
    private final ElectedEpoch elected;
    private final StoreOp fence;
    private final StandbyTopics standby;

    TopicTakeOver(int brokerId, EpochReads reads, ElectedEpoch elected, StoreOp fence, StandbyTopics standby) {
        this.brokerId = brokerId;
        this.reads = reads;
        this.elected = elected;
        this.fence = fence;
        this.standby = standby;
    }

    /**
     * @param brokers the registered ones
     * @param onWritable runs if this epoch can store its digests
     * @param done receives all names and the topics that are well formed, unless a read fails and so ends the epoch
     */
    void begin(
            Map<Integer, BrokerRegistration> brokers,
            Runnable onWritable,
            BiConsumer<List<String>, List<StoredTopic>> done) {
        reads.store().read(DigestNode.PATH, reads.lifetime().bind((Outcome<Optional<StoredNode>> read) -> {
            Optional<StoredNode> node = read.isDone() ? read.value() : Optional.empty();
            Optional<TopicDigest> stored = node.flatMap(found -> DigestNode.decode(found.data()))
                    .filter(last -> holds(last, brokers))
                    .map(DigestNode::topics);
            replaceNode(node.isPresent() || !read.isDone(), onWritable);
            reads.store()
                    .children(
                            StorePaths.TOPICS,
                            reads.then(names -> collect(names, stored, topics -> done.accept(names, topics))));
        }));
    }

    /**
     * A controller that is replaced while it lives has found its image wrong, or an operator wants the store read again.
     * Kafka's brokers may write ISRs themselves. While this broker was not registered, a recovery may have rewritten the store.
     * The replay of facts has raised leader epochs.
     */
    private boolean holds(DigestNode last, Map<Integer, BrokerRegistration> brokers) {
        BrokerRegistration own = brokers.get(brokerId);
        return own != null
                && elected.facts().isEmpty()
                && own.epoch() <= last.brokerEpoch()
                && last.controllerEpoch() == elected.epoch() - 1
                && (elected.deposed().isPresent() || !brokers.containsKey(last.controllerId()))
                && brokers.values().stream().allMatch(BrokerRegistration::isMoldau);
    }

    private void replaceNode(boolean exists, Runnable onWritable) {
        reads.store().commit(DigestNode.replacement(fence, exists), outcome -> {
            if (outcome.isDone()) {
                onWritable.run();
            } else {
                LOG.warn(
                        "cannot replace {}, so the next controller reads all partitions; if this recurs, delete the node: {}",
                        DigestNode.PATH,
                        outcome);
            }
        });
    }

    private void collect(List<String> names, Optional<TopicDigest> stored, Consumer<List<StoredTopic>> done) {
        TopicDigest held = stored.isPresent() ? standby.digest() : TopicDigest.EMPTY;
        List<StoredTopic> topics = new ArrayList<>();
        List<String> unconfirmed = new ArrayList<>();
        for (String name : names) {
            stored.filter(digest -> digest.confirms(held, name))
                    .flatMap(digest -> standby.topic(name))
                    .ifPresentOrElse(topics::add, () -> unconfirmed.add(name));
        }
        LOG.info(
                "controller of epoch {} reads {} of {} topics from the store",
                elected.epoch(),
                unconfirmed.size(),
                names.size());
        TopicReader.read(reads.store(), unconfirmed, reads.then(read -> {
            topics.addAll(read);
            done.accept(topics);
        }));
    }
}
