package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.RefusalException;
import java.util.List;

/**
 * Plans to empty a broker.
 *
 * @param leadersOnly whether the broker keeps its replicas, and only ceases to lead
 */
public record Drain(int broker, boolean leadersOnly) implements BrokerPlanner {

    @Override
    public boolean isAffected(Reassignment moving) {
        return moving.removing().contains(broker);
    }

    /** Otherwise a broker that still has replicas would be called empty. */
    @Override
    public void requireVisible(Admin admin, Layout layout) {
        if (layout.unlisted(broker).stream().anyMatch(topic -> !Futures.await(admin.mayDescribe(topic)))) {
            throw new ApiException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "broker " + broker + " has replicas of topics that you may not describe");
        }
    }

    @Override
    public void change(Layout layout) {
        if (!layout.isAlive(broker)
                && layout.partitions().stream()
                        .noneMatch(partition -> partition.from().contains(broker))) {
            throw new RefusalException("there is no broker " + broker + "; " + layout.describeLiveBrokers());
        }
        List<TopicPartition> stuck =
                leadersOnly ? BrokerMoves.takeLeadership(layout, broker) : BrokerMoves.takeReplicas(layout, broker);
        if (!stuck.isEmpty()) {
            throw new RefusalException(
                    leadersOnly
                            ? Plan.named(stuck) + " have no other replica in sync; wait until moldau cluster status"
                                    + " shows none under-replicated"
                            : Plan.named(stuck) + " have a replica on every other live broker already; add a broker,"
                                    + " or use --leaders-only if it is only to restart");
        }
    }

    /** A new topic may have got replicas on the broker. */
    @Override
    public void requireDone(Admin admin) {
        if (leadersOnly) {
            return;
        }
        List<TopicPartition> left = replicas(admin);
        if (!left.isEmpty()) {
            throw new RefusalException("broker " + broker + " still has replicas of " + Plan.named(left)
                    + ": they are new; run this again before you remove it");
        }
    }

    private List<TopicPartition> replicas(Admin admin) {
        return Futures.await(admin.topics()).stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(each -> each.replicas().contains(broker))
                        .map(each -> new TopicPartition(topic.name(), each.partition())))
                .toList();
    }

    @Override
    public String nothingToDo() {
        return leadersOnly ? "Broker " + broker + " leads no partition." : "Broker " + broker + " has no replicas.";
    }

    @Override
    public String done() {
        return leadersOnly
                ? "Broker " + broker + " leads no partition and may restart; then: moldau broker undrain " + broker
                : "Broker " + broker + " has no replicas and may be removed.";
    }
}
