package io.moldau.protocol.relations;

import org.jspecify.annotations.Nullable;

/** One group; {@link #VIEW} explains the components. */
public record GroupRow(
        String group,
        int coordinator,
        String state,
        String protocolType,
        @Nullable String protocol,
        int generation,
        int members,
        @Nullable Integer targetEpoch) {
    public static final View<GroupRow> VIEW = View.<GroupRow>named(
                    "groups", "A group that has members or committed offsets, or a share group")
            .text("group_id", "The name of the group", GroupRow::group)
            .integer("broker", "Its coordinator", GroupRow::coordinator)
            .text(
                    "state",
                    "Empty, PreparingRebalance, CompletingRebalance, Assigning, Reconciling or Stable",
                    GroupRow::state)
            .text("protocol_type", "The kind of its members, such as consumer or connect", GroupRow::protocolType)
            .text("protocol", "The assignor; of a classic group only while it is stable", GroupRow::protocol)
            .integer(
                    "generation",
                    "Grows with each rebalance; the epoch of a group of the type consumer or share",
                    GroupRow::generation)
            .integer("members", "How many members it has", GroupRow::members)
            .text(
                    "type",
                    "classic, consumer for the protocol of KIP-848, or share",
                    row -> row.targetEpoch == null
                            ? "classic"
                            : row.protocolType.equals("share") ? "share" : "consumer")
            .integer(
                    "target_epoch",
                    "The epoch for which the targets are computed; null in a classic group",
                    GroupRow::targetEpoch);
}
