package io.moldau.broker.metrics;

import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import java.util.List;

/** The gauges of a broker's alarms. The gauge of an alarm stays after its end, and then reads 0. */
public final class AlarmMetrics {

    private final Alarms alarms;
    private final MetricGroup group;

    /** @param known the alarms that have a gauge before they are raised */
    public AlarmMetrics(Alarms alarms, List<String> known, MetricTable table) {
        this.alarms = alarms;
        this.group = table.group("moldau", "Alarms");
        group.gauge("Count", () -> alarms.raised().size());
        known.forEach(this::add);
    }

    /** Adds the gauges of new alarms. */
    public void update() {
        alarms.raised().forEach(alarm -> add(alarm.name()));
    }

    private void add(String name) {
        if (group.find("Level", "alarm", name) == null) {
            group.gauge("Level", () -> level(name), "alarm", name);
        }
    }

    private int level(String name) {
        return alarms.raised().stream()
                .filter(alarm -> alarm.name().equals(name))
                .map(Alarm::level)
                .mapToInt(Alarm.Level::code)
                .findAny()
                .orElse(0);
    }
}
