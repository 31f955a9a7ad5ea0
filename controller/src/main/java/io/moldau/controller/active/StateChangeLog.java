package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.BrokerGone;
import io.moldau.controller.cluster.ClusterChange.BrokerReaddressed;
import io.moldau.controller.cluster.ClusterChange.BrokerShuttingDown;
import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterChange.IsrSet;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.TopicDeleted;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.Decision;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs what a stored decision changed, with one line for each partition that has another leader or ISR, so that a
 * failover can be followed with grep. A death that is one fact gets a single line if it changes very many.
 */
final class StateChangeLog {

    private static final Logger LOG = LoggerFactory.getLogger(StateChangeLog.class);
    private static final Logger STATE_CHANGES = LoggerFactory.getLogger(StateChanges.LOGGER);

    /** More lines would delay the failover. Replicas in use log their new roles anyway. */
    private static final int MAX_LINES_OF_A_DEATH = 10_000;

    private final ClusterImage before;

    /** The topics that earlier changes of the same decision added or changed. */
    private final Map<String, TopicImage> topics = new HashMap<>();

    /** The last change of each of these, which {@link #topics} lacks. */
    private final Map<String, List<PartitionImage>> unapplied = new HashMap<>();

    private final Runnable onUncleanElection;

    private StateChangeLog(ClusterImage before, Runnable onUncleanElection) {
        this.before = before;
        this.onUncleanElection = onUncleanElection;
    }

    /**
     * @param before the image before the decision
     * @param fact from which its states follow, or null
     * @param onUncleanElection runs for each partition whose new leader may lack records
     */
    static void log(ClusterImage before, Decision<?> decision, @Nullable BrokerFact fact, Runnable onUncleanElection) {
        StateChangeLog log = new StateChangeLog(before, onUncleanElection);
        if (fact instanceof BrokerFact.Death death && decision.ops().size() > MAX_LINES_OF_A_DEATH) {
            decision.changes().stream().filter(BrokerGone.class::isInstance).forEach(log::log);
            STATE_CHANGES.info(
                    "[Controller epoch={}] the death of brokers {} changes {} partitions",
                    death.controllerEpoch(),
                    StateChanges.ids(death.dead()),
                    decision.ops().size());
        } else {
            decision.changes().forEach(log::log);
        }
    }

    private void log(ClusterChange change) {
        if (change instanceof BrokerAppeared appeared) {
            LOG.info(
                    "broker {} is live, broker epoch {}",
                    appeared.broker().id(),
                    appeared.broker().epoch());
        } else if (change instanceof BrokerReaddressed changed) {
            LOG.info(
                    "broker {} advertises {}",
                    changed.broker().id(),
                    changed.broker().endpoints());
        } else if (change instanceof BrokerGone gone) {
            LOG.info("broker {} is gone", gone.brokerId());
        } else if (change instanceof BrokerShuttingDown stopping) {
            LOG.info("broker {} is in controlled shutdown", stopping.brokerId());
        } else if (change instanceof DeletionRequested requested) {
            LOG.info("topic {} is marked for deletion", requested.topic());
        } else if (change instanceof TopicDeleted deleted) {
            LOG.info("topic {} is deleted", deleted.topic());
        } else if (change instanceof TopicSet set) {
            topics.put(set.topic().name(), set.topic());
            unapplied.remove(set.topic().name());
        } else if (change instanceof PartitionsSet set) {
            log(set.topic(), set.partitions());
        } else if (change instanceof IsrSet set) {
            log(set.topic(), set.partitions());
        }
    }

    private void log(String name, List<PartitionImage> changed) {
        TopicImage topic = topics.containsKey(name) ? topics.get(name) : before.topic(name);
        if (topic == null) {
            return;
        }
        // Only a second change of the topic in this decision needs the copy.
        topic = topic.with(unapplied.getOrDefault(name, List.of()));
        for (PartitionImage partition : changed) {
            PartitionImage known = topic.partition(partition.partition());
            LeaderAndIsr next = partition.leadership();
            if (next != null) {
                log(name, partition.partition(), known == null ? null : known.leadership(), next);
            }
        }
        topics.put(name, topic);
        unapplied.put(name, changed);
    }

    private void log(String topic, int partition, @Nullable LeaderAndIsr old, LeaderAndIsr next) {
        if (old != null && next.leader() != LeaderAndIsr.NO_LEADER && !old.isr().contains(next.leader())) {
            onUncleanElection.run();
        }
        StateChanges.info(STATE_CHANGES, () -> describe(topic + "-" + partition, old, next));
    }

    private static String describe(String partition, @Nullable LeaderAndIsr old, LeaderAndIsr next) {
        return "[Controller epoch=" + next.controllerEpoch() + "] " + partition + " epoch " + next.leaderEpoch()
                + ": leader " + (old == null || old.leader() == next.leader() ? "" : old.leader() + " -> ")
                + next.leader()
                + ", ISR "
                + (old == null || old.isr().equals(next.isr())
                        ? StateChanges.ids(next.isr())
                        : StateChanges.change(old.isr(), next.isr()))
                + ", partition epoch " + next.partitionEpoch();
    }
}
