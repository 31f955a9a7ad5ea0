package io.moldau.report;

import io.moldau.admin.ConfigValue;
import io.moldau.cli.Format;
import io.moldau.cli.Listing;
import java.util.List;

/** Settings with their sources. */
public final class ConfigReport {

    private ConfigReport() {}

    /** One row for each setting. */
    public static Listing list(List<ConfigValue> values, Format format) {
        Listing listing = new Listing("key", "value", "source");
        for (ConfigValue value : values) {
            listing.row(
                    value.name(),
                    value.sensitive() && format == Format.TEXT ? "[hidden]" : value.value(),
                    value.source().shownAs());
        }
        return listing;
    }
}
