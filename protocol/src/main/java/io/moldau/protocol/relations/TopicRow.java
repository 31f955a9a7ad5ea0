package io.moldau.protocol.relations;

import io.moldau.protocol.wire.Uuid;

/** One topic; {@link #VIEW} explains the components. */
public record TopicRow(String topic, Uuid id, boolean isInternal, int partitions, int replicationFactor) {
    public static final View<TopicRow> VIEW = View.<TopicRow>named("topics", "A topic")
            .text("topic", "The name of the topic", TopicRow::topic)
            .text("topic_id", "Tells it from earlier topics of that name", TopicRow::id)
            .bool("internal", "Whether it is the log of coordinators", TopicRow::isInternal)
            .integer("partitions", "How many partitions it has", TopicRow::partitions)
            .integer("replication_factor", "How many replicas its first partition has", TopicRow::replicationFactor);
}
