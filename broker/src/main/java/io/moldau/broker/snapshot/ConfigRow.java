package io.moldau.broker.snapshot;

import io.moldau.broker.relations.View;
import io.moldau.config.ConfigEntry;

/** One setting of a topic; {@link #VIEW} explains the components. */
record ConfigRow(String topic, ConfigEntry entry) {
    static final View<ConfigRow> VIEW = View.<ConfigRow>named("topic_configs", "A setting in force for a topic")
            .text("topic", "The name of the topic", ConfigRow::topic)
            .text("key", "The name of the setting", row -> row.entry.key().name())
            .text("value", "Its value; null if it has none, or a secret one", row -> row.entry.value())
            .text(
                    "source",
                    "What sets it: topic, broker, broker-defaults, file or default",
                    row -> row.entry.source().shownAs());
}
