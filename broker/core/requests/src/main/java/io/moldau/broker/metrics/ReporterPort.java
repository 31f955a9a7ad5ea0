package io.moldau.broker.metrics;

import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A plug-in that reports metrics. It runs on a thread of its own, so these methods return at once. Any thread. */
public interface ReporterPort {

    /** Tells the reporter which metrics there are now. One that is behind hears only of the latest. */
    void follow(Map<ReportedName, Supplier<Object>> metrics);

    /** Why the reporter could not be started, with its key and class; null unless that has failed. */
    @Nullable
    String problem();
}
