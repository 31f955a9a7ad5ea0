package io.moldau.report;

import io.moldau.admin.ConfigValue;
import io.moldau.config.ConfigSource;
import io.moldau.config.KeyTable;
import io.moldau.protocol.relations.ConfigRow;
import java.util.List;
import java.util.stream.Stream;

/** Settings with their sources. */
public final class ConfigReport {

    private ConfigReport() {}

    /**
     * One row of JSON values for each setting, which also says whether the value is the default. The source does not:
     * a file or a topic may set a key to its default.
     *
     * @param table has the defaults
     */
    public static Listing withDefaults(List<ConfigValue> values, KeyTable table) {
        return list(values, Format.JSON).with("is_default", values, value -> isDefault(value, table));
    }

    private static boolean isDefault(ConfigValue value, KeyTable table) {
        return value.source() == ConfigSource.DEFAULT_CONFIG
                || (value.value() != null
                        && value.value()
                                .equals(table.findOrUnknown(value.name()).defaultValue()));
    }

    /** One row for each setting, with its key, its value and its source. */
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
