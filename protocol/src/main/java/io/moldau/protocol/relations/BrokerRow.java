package io.moldau.protocol.relations;

import org.jspecify.annotations.Nullable;

/** One broker of the cluster; {@link #VIEW} explains the components. */
public record BrokerRow(
        int broker,
        @Nullable String address,
        @Nullable String rack,
        boolean isLive,
        boolean isController,
        long leads,
        long replicas) {
    public static final View<BrokerRow> VIEW = View.<BrokerRow>named(
                    "brokers", "A broker that is live or has a replica")
            .integer("broker", "The id of the broker", BrokerRow::broker)
            .text("address", "Host and port of its first listener; null unless it is live", BrokerRow::address)
            .text("rack", "Its broker.rack", BrokerRow::rack)
            .bool("live", "Whether the controller counts it as live", BrokerRow::isLive)
            .bool("controller", "Whether it is the controller", BrokerRow::isController)
            .integer("leads", "How many partitions it leads", BrokerRow::leads)
            .integer("replicas", "How many replicas are assigned to it", BrokerRow::replicas);
}
