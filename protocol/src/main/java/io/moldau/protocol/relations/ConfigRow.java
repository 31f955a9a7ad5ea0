package io.moldau.protocol.relations;

import io.moldau.config.ConfigSource;
import org.jspecify.annotations.Nullable;

/** One setting of a topic; {@link #VIEW} explains the components. A listing of settings lacks the topic. */
public record ConfigRow(
        @Nullable String topic, String key, @Nullable String value, ConfigSource source) {
    public static final View<ConfigRow> VIEW = View.<ConfigRow>named("topic_configs", "A setting in force for a topic")
            .text("topic", "The name of the topic", ConfigRow::topic)
            .text("key", "The name of the setting", ConfigRow::key)
            .text("value", "Its value; null if it has none, or a secret one", ConfigRow::value)
            .text(
                    "source",
                    "What sets it: topic, broker, broker-defaults, file or default",
                    row -> row.source.shownAs());
}
