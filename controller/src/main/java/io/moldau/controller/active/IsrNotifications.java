package io.moldau.controller.active;

import io.moldau.controller.policy.IsrChange;
import io.moldau.controller.policy.TopicNames;
import io.moldau.controller.store.IsrChangeNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the ISRs that leaders write to the store themselves, as brokers with an inter-broker protocol older than 2.7
 * do, so that the other brokers learn them and the next decision expects the right version. Lives on the controller's
 * loop.
 */
final class IsrNotifications {

    private static final Logger LOG = LoggerFactory.getLogger(IsrNotifications.class);

    private final EpochReads reads;
    private final Decisions decisions;

    IsrNotifications(EpochReads reads, Decisions decisions) {
        this.reads = reads;
        this.decisions = decisions;
    }

    /** Handles the notifications in the store and each that follows. */
    void watch() {
        reads.watchNotifications(StorePaths.ISR_CHANGES, this::readTopics);
    }

    private void readTopics(Map<String, StoredNode> notifications) {
        Set<String> topics = new TreeSet<>();
        notifications.forEach((path, node) -> {
            try {
                IsrChangeNode.decode(node.data()).stream()
                        .map(TopicPartition::topic)
                        .filter(topic -> TopicNames.problemOf(topic).isEmpty())
                        .forEach(topics::add);
            } catch (MalformedNodeException e) {
                LOG.error("{} ignored: {}", path, e.getMessage());
            }
        });
        TopicReader.read(
                reads.store(),
                topics,
                reads.then(found -> decisions.submit(
                        ControllerEvent.ISR_CHANGE,
                        "ISR changes that leaders wrote",
                        image -> IsrChange.adopt(image, found, notifications.keySet()))));
    }
}
