package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.RefusalException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Plans to empty a broker.
 *
 * @param leadersOnly whether the broker keeps its replicas, and only ceases to lead
 */
public record Drain(int broker, boolean leadersOnly) implements BrokerPlanner {

    private static final int MAX_NAMED = 5;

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
            String named = stuck.stream()
                    .sorted()
                    .limit(MAX_NAMED)
                    .map(TopicPartition::toString)
                    .collect(Collectors.joining(", ", "", stuck.size() > MAX_NAMED ? ", ..." : ""));
            String count = stuck.size() == 1 ? "1 partition" : stuck.size() + " partitions";
            throw new RefusalException(
                    leadersOnly
                            ? count + " (" + named + ") have no other replica in sync; wait until moldau cluster status"
                                    + " shows none under-replicated"
                            : count + " (" + named
                                    + ") have a replica on every other live broker already; add a broker,"
                                    + " or use --leaders-only if it is only to restart");
        }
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
