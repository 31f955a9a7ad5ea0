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
        int members) {
    public static final View<GroupRow> VIEW = View.<GroupRow>named(
                    "groups", "A group that has members or committed offsets")
            .text("group_id", "The name of the group", GroupRow::group)
            .integer("broker", "Its coordinator", GroupRow::coordinator)
            .text("state", "Empty, PreparingRebalance, CompletingRebalance or Stable", GroupRow::state)
            .text("protocol_type", "The kind of its members, such as consumer or connect", GroupRow::protocolType)
            .text("protocol", "The assignor of a stable group", GroupRow::protocol)
            .integer("generation", "Grows with each completed rebalance", GroupRow::generation)
            .integer("members", "How many members it has", GroupRow::members);
}
