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

    private final EpochReads reads;
    private final ElectedEpoch elected;
    private final StandbyTopics standby;

    TopicTakeOver(EpochReads reads, ElectedEpoch elected, StandbyTopics standby) {
        this.reads = reads;
        this.elected = elected;
        this.standby = standby;
    }

    /**
     * @param brokers the registered ones
     * @param done receives all topics, unless a read fails and so ends the epoch
     */
    void begin(Map<Integer, BrokerRegistration> brokers, Consumer<List<StoredTopic>> done) {
        reads.store()
                .children(
                        StorePaths.TOPICS,
                        reads.then(names -> reads.store()
                                .read(DigestNode.PATH, reads.lifetime().bind((Outcome<Optional<StoredNode>> read) -> {
                                    Optional<StoredNode> node = read.isDone() ? read.value() : Optional.empty();
                                    replaceNode(node.isPresent() || !read.isDone());
                                    Optional<TopicDigest> stored = node.flatMap(
                                                    found -> DigestNode.decode(found.data()))
                                            .filter(last -> holds(last, brokers))
                                            .map(DigestNode::topics);
                                    collect(names, stored, done);
                                }))));
    }

    /**
     * A controller that is replaced while it lives has found its image wrong, or an operator wants the store read again.
     * Kafka's brokers may write ISRs themselves.
     */
    private boolean holds(DigestNode last, Map<Integer, BrokerRegistration> brokers) {
        return last.controllerEpoch() == elected.epoch() - 1
                && (elected.deposed().isPresent() || !brokers.containsKey(last.controllerId()))
                && brokers.values().stream().allMatch(BrokerRegistration::isMoldau);
    }

    /**
     * A new node has this broker's ACLs: Kafka's tool for them does not know the node. The store keeps the order of requests, so no
     * decision has to wait for the answer.
     */
    private void replaceNode(boolean exists) {
        List<StoreOp> ops = new ArrayList<>();
        ops.add(new StoreOp.Check(StorePaths.CONTROLLER_EPOCH, elected.epochVersion()));
        if (exists) {
            ops.add(new StoreOp.Delete(DigestNode.PATH, StoreOp.ANY_VERSION));
        }
        ops.add(StoreOp.create(DigestNode.PATH, StoreOp.NO_DATA));
        reads.store().commit(ops, outcome -> {
            if (!outcome.isDone()) {
                // A decision that cannot write the node ends the epoch, and the next one tries again.
                LOG.warn("{} was not replaced: {}", DigestNode.PATH, outcome);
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
