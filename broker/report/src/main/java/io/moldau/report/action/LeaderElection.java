package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.ElectionPlan;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lets preferred leaders take over or, if unclean, the longest live log lead a partition without a leader.
 *
 * @param choices as {@link PartitionChoice} reads them; empty for all partitions
 */
public record LeaderElection(List<String> choices, boolean unclean) implements Action {

    /**
     * The result of an election, or of a dry run.
     *
     * @param listing a row for each of the {@code needed} partitions that need one
     * @param failed how many of them have no new leader
     */
    public record Result(Listing listing, int needed, int failed) {

        /** Such as "1 of 3 partitions have no new leader". */
        public String failures() {
            return failed + " of " + needed + " partitions have no new leader";
        }
    }

    /**
     * Elects leaders where that is needed.
     *
     * @param losses receives, before an unclean election, the lines that say where each log ends and what is lost
     */
    public Result elect(Admin admin, boolean dryRun, Consumer<String> losses) {
        Map<TopicPartition, PartitionDescription> needed = needed(admin);
        Map<TopicPartition, ElectionPlan> plans =
                unclean && !needed.isEmpty() ? plans(admin, needed.keySet(), losses) : Map.of();
        Map<TopicPartition, ApiException> refused = needed.isEmpty() || dryRun
                ? Map.of()
                : Futures.await(admin.partitions().elect(needed.keySet(), unclean));
        Listing listing = new Listing("topic", "partition", "leader", "preferred", "result");
        int failed = 0;
        for (Map.Entry<TopicPartition, PartitionDescription> each : needed.entrySet()) {
            ApiException reason = refused.get(each.getKey());
            boolean isFailed = reason != null && reason.error() != ErrorCode.ELECTION_NOT_NEEDED;
            failed += isFailed ? 1 : 0;
            listing.row(
                    each.getKey().topic(),
                    each.getKey().partition(),
                    each.getValue().isOffline() ? null : each.getValue().leader(),
                    each.getValue().replicas().get(0),
                    dryRun
                            ? plannedResult(plans.get(each.getKey()))
                            : reason != null && isFailed ? reason.getMessage() : "elected");
        }
        return new Result(
                unclean ? withPlans(listing, List.copyOf(needed.keySet()), plans) : listing, needed.size(), failed);
    }

    /** The sentence for a result without rows. */
    public String nothingToDo() {
        return unclean ? "Every partition has a leader." : "Every partition has its preferred leader.";
    }

    @Override
    public Outcome preview(Admin admin) {
        ClusterRights.requireAlter(admin);
        return outcome(admin, true);
    }

    @Override
    public Outcome run(Admin admin) {
        return outcome(admin, false);
    }

    private Outcome outcome(Admin admin, boolean dryRun) {
        List<String> notes = new ArrayList<>();
        Result result = elect(admin, dryRun, notes::add);
        if (result.failed() > 0) {
            return new Outcome(result.failures() + ".", result.listing(), notes);
        }
        String summary =
                (dryRun ? "This elects" : "Elected") + " the leader of " + Outcome.partitions(result.needed()) + ".";
        return new Outcome(result.needed() == 0 ? nothingToDo() : summary, result.listing(), notes);
    }

    @Override
    public String command() {
        ShellCommand command = new ShellCommand("partition elect");
        choices.forEach(command::operand);
        if (choices.isEmpty()) {
            command.flag("--all");
        }
        return (unclean ? command.flag("--unclean") : command).toString();
    }

    private Map<TopicPartition, PartitionDescription> needed(Admin admin) {
        Collection<TopicPartition> wanted = new TreeSet<>();
        choices.forEach(name -> wanted.addAll(PartitionChoice.parse(name).find(admin)));
        Map<TopicPartition, PartitionDescription> needed = new TreeMap<>();
        for (TopicDescription topic : Futures.await(admin.topics())) {
            for (PartitionDescription each : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.name(), each.partition());
                if ((choices.isEmpty() || wanted.contains(id)) && isNeeded(each)) {
                    needed.put(id, each);
                }
            }
        }
        return needed;
    }

    private static Map<TopicPartition, ElectionPlan> plans(
            Admin admin, Collection<TopicPartition> partitions, Consumer<String> losses) {
        try {
            Map<TopicPartition, ElectionPlan> plans =
                    Futures.await(admin.partitions().planUncleanElection(partitions));
            plans.forEach(
                    (partition, plan) -> ElectionPreview.lines(partition, plan).forEach(losses));
            return plans;
        } catch (ApiException e) {
            if (e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            losses.accept(
                    "The controller is Kafka or an earlier Moldau, and compares no logs: the first live replica leads, even if another has more records.");
            return Map.of();
        }
    }

    private static String plannedResult(@Nullable ElectionPlan plan) {
        ApiException refusal = plan == null ? null : plan.refusal();
        return refusal == null ? "to elect" : String.valueOf(refusal.getMessage());
    }

    private static Listing withPlans(
            Listing listing, List<TopicPartition> rows, Map<TopicPartition, ElectionPlan> plans) {
        List<ElectionPlan> planned = rows.stream()
                .map(id -> plans.getOrDefault(id, new ElectionPlan(-1, null, List.of())))
                .toList();
        return listing.with("candidate", planned, plan -> plan.leader() < 0 ? null : plan.leader())
                .with(
                        "log_end",
                        planned,
                        plan -> ElectionPreview.leader(plan)
                                .map(ElectionPlan.Candidate::endOffset)
                                .filter(end -> end >= 0)
                                .orElse(null))
                .with(
                        "away",
                        planned,
                        plan -> plan.candidates().stream()
                                .filter(each -> each.status() == ElectionPlan.Status.AWAY)
                                .map(ElectionPlan.Candidate::brokerId)
                                .toList());
    }

    private boolean isNeeded(PartitionDescription partition) {
        return unclean
                ? partition.isOffline()
                : partition.leader() != partition.replicas().get(0);
    }
}
