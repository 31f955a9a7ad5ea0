package io.moldau.controller.active;

import io.moldau.controller.policy.ElectLeaders;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.PreferredElectionNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elections of preferred leaders that a tool wrote to the store, as tools did before there was a request for it
 * (KIP-183). The controller tries each partition once and deletes the node, so that the tool can write the next. Lives
 * on the controller's loop.
 */
final class ZkElections {

    private static final Logger LOG = LoggerFactory.getLogger(ZkElections.class);

    private final EpochReads reads;
    private final Decisions decisions;

    ZkElections(EpochReads reads, Decisions decisions) {
        this.reads = reads;
        this.decisions = decisions;
    }

    /** Holds the elections in the node, now and after each change. */
    void watch() {
        reads.store()
                .read(
                        PreferredElectionNode.PATH,
                        reads.lifetime().bind(this::watch),
                        reads.then(node -> node.ifPresent(this::elect)));
    }

    private void elect(StoredNode node) {
        List<TopicPartition> partitions;
        try {
            partitions = PreferredElectionNode.decode(node.data());
        } catch (MalformedNodeException e) {
            LOG.error("{} ignored: {}", PreferredElectionNode.PATH, e.getMessage());
            delete(node);
            return;
        }
        decisions.submit(
                ControllerEvent.MANUAL_LEADER_BALANCE,
                "election of leaders in " + PreferredElectionNode.PATH,
                image -> ElectLeaders.decide(image, partitions),
                done -> done.ifPresent(results -> {
                    logRefusals(results);
                    delete(node);
                }));
    }

    private static void logRefusals(Map<TopicPartition, Result<Integer>> results) {
        results.forEach((partition, result) -> {
            if (result.error() != ErrorCode.NONE && result.error() != ErrorCode.ELECTION_NOT_NEEDED) {
                LOG.warn("{}: preferred leader not elected: {}", LogSafe.safe(partition.toString()), result.message());
            }
        });
    }

    private void delete(StoredNode node) {
        reads.answerTool(new StoreOp.Delete(PreferredElectionNode.PATH, node.version()), () -> {});
    }
}
