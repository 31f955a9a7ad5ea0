package io.moldau.report;

import io.moldau.admin.ConfigValue;
import io.moldau.protocol.relations.ConfigRow;
import java.util.List;
import java.util.stream.Stream;

/** Settings with their sources. */
public final class ConfigReport {

    private ConfigReport() {}

    /** One row for each setting. */
    public static Listing list(List<ConfigValue> values, Format format) {
        Stream<ConfigRow> rows = values.stream()
                .map(each -> new ConfigRow(
                        null,
                        each.name(),
                        each.sensitive() && format == Format.TEXT ? "[hidden]" : each.value(),
                        each.source()));
        return Listing.of(ConfigRow.VIEW, rows, "key", "value", "source");
    }
}
