package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.ElectionPlan;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Listing;
import io.moldau.report.PartitionChoice;
import io.moldau.report.action.ElectionPreview;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau partition elect}. */
@Command(
        description = {
            "Lets the preferred leader, the first replica, take over the partitions that another",
            "broker leads. With --unclean the longest log on a live broker leads a partition without",
            "a leader: records that only absent replicas have are then gone. The command first shows",
            "where each log ends, and what would be lost."
        })
public final class PartitionElect extends AdminCommand {

    @Parameters(paramLabel = "<topic[:n,n]>", arity = "0..*", description = "All partitions of a topic, or some")
    private List<String> names = List.of();

    @Option(
            names = {"-a", "--all"},
            description = "All partitions of the cluster")
    private boolean all;

    @Option(names = "--unclean", description = "Elect a leader for partitions without one, and accept the loss")
    private boolean unclean;

    @Option(
            names = "--dry-run",
            description = "Only show which partitions need an election, and with --unclean its outcome")
    private boolean dryRun;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public PartitionElect(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (all == !names.isEmpty()) {
            throw new Failure("name the partitions, <topic> or <topic:0,1>, or use --all");
        }
        Collection<TopicPartition> wanted = new TreeSet<>();
        names.forEach(name -> wanted.addAll(PartitionChoice.parse(name).find(admin)));
        Map<TopicPartition, PartitionDescription> needed = new TreeMap<>();
        for (TopicDescription topic : Futures.await(admin.topics())) {
            for (PartitionDescription each : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.name(), each.partition());
                if ((all || wanted.contains(id)) && isNeeded(each)) {
                    needed.put(id, each);
                }
            }
        }
        Map<TopicPartition, ElectionPlan> plans =
                unclean && !needed.isEmpty() ? preview(admin, console, needed.keySet()) : Map.of();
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
        (unclean ? withPlans(listing, List.copyOf(needed.keySet()), plans) : listing)
                .print(format.format(), console.out());
        if (needed.isEmpty()) {
            console.err()
                    .println(unclean ? "Every partition has a leader." : "Every partition has its preferred leader.");
        }
        if (failed > 0) {
            throw new Failure(failed + " of " + needed.size() + " partitions have no new leader");
        }
    }

    /** Goes to the error stream, so that the output stays one table or one JSON value. */
    private static Map<TopicPartition, ElectionPlan> preview(
            Admin admin, Console console, Collection<TopicPartition> partitions) {
        Map<TopicPartition, ElectionPlan> plans = Map.of();
        try {
            plans = Futures.await(admin.partitions().planUncleanElection(partitions));
            plans.forEach(
                    (partition, plan) -> ElectionPreview.lines(partition, plan).forEach(console.err()::println));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            console.err()
                    .println(
                            "The controller is Kafka or an earlier Moldau, and compares no logs: the first live replica leads, even if another has more records.");
        }
        console.err().flush();
        return plans;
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
