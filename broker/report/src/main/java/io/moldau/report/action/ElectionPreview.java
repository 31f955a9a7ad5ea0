package io.moldau.report.action;

import io.moldau.admin.ElectionPlan;
import io.moldau.admin.ElectionPlan.Candidate;
import io.moldau.admin.ElectionPlan.Status;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts the plan of an unclean election into words: where each log ends, and what would be lost. */
final class ElectionPreview {

    private ElectionPreview() {}

    /** One line for the partition, one for each replica, and one for the loss. */
    static List<String> lines(TopicPartition partition, ElectionPlan plan) {
        List<String> lines = new ArrayList<>();
        ApiException refusal = plan.refusal();
        lines.add(partition + ": "
                + (refusal == null
                        ? "broker " + plan.leader() + " would lead"
                        : "no election: " + refusal.getMessage()));
        plan.candidates()
                .forEach(each -> lines.add(
                        "  broker " + each.brokerId() + ": " + log(each) + (each.wasInSync() ? "; was in sync" : "")));
        leader(plan).ifPresent(leader -> lines.add("  lost: " + loss(plan, leader)));
        return lines;
    }

    static Optional<Candidate> leader(ElectionPlan plan) {
        return plan.candidates().stream()
                .filter(each -> each.brokerId() == plan.leader())
                .findFirst();
    }

    private static String log(Candidate replica) {
        return switch (replica.status()) {
            case HAS_LOG ->
                "log ends at offset " + replica.endOffset()
                        + (replica.lastLeaderEpoch() < 0
                                ? ", has no records"
                                : " in leader epoch " + replica.lastLeaderEpoch());
            case NO_LOG -> "has no log of this topic";
            case AWAY -> "is away";
            case OFFLINE -> "cannot read its log";
            case NOT_ASKED -> "is a Kafka broker, which cannot say where its log ends";
            case SILENT -> "does not answer";
        };
    }

    /** The records that the partition would lack under {@code leader}, as far as the live replicas show. */
    static String loss(ElectionPlan plan, Candidate leader) {
        if (leader.status() != Status.HAS_LOG) {
            return "whatever broker " + leader.brokerId() + " lacks";
        }
        List<String> losses = new ArrayList<>();
        for (Candidate other : plan.candidates()) {
            if (other.endOffset() > leader.endOffset()) {
                losses.add("at least " + (other.endOffset() - leader.endOffset())
                        + " offsets of an older leader epoch on broker " + other.brokerId());
            } else if (other.status() != Status.HAS_LOG && other.status() != Status.NO_LOG) {
                losses.add("what broker " + other.brokerId() + " may have from offset " + leader.endOffset() + " on");
            }
        }
        return losses.isEmpty() ? "nothing that a replica still has" : String.join("; ", losses);
    }
}
