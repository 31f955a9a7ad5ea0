package io.moldau.config;

import java.util.List;
import java.util.Map;

/** The classes in a broker's {@code metric.reporters}. */
public final class ReporterConfig {

    /** The key, which may change at run time. */
    public static final String KEY = "metric.reporters";

    /** Cruise Control's reporter, whose work a broker does itself. */
    public static final String CRUISE_CONTROL =
            "com.linkedin.kafka.cruisecontrol.metricsreporter.CruiseControlMetricsReporter";

    static final List<String> BUILT_IN = List.of("org.apache.kafka.common.metrics.JmxReporter", CRUISE_CONTROL);

    private ReporterConfig() {}

    /** Those of the classes that are loaded as plug-ins, each once. */
    public static List<String> foreign(List<String> classes) {
        return classes.stream()
                .filter(name -> !name.isEmpty() && !BUILT_IN.contains(name))
                .distinct()
                .toList();
    }

    static boolean isReadByCruiseControl(String name, Map<String, String> properties) {
        return name.startsWith(CruiseControlConfig.PREFIX)
                && properties.getOrDefault(KEY, "").contains(CRUISE_CONTROL);
    }
}
