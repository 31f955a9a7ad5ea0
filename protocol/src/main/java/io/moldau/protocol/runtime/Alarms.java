package io.moldau.protocol.runtime;

import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The alarms of one broker, which its readiness, its metrics and {@code moldau cluster health} show. Any thread raises,
 * clears and reads, without waiting. Each name belongs to one part of the broker.
 */
public final class Alarms {

    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

    private final ConcurrentMap<String, Alarm> raised = new ConcurrentSkipListMap<>();

    /**
     * Raises an alarm, or replaces the one of that name. Logs a warning if it is new or has another level. The
     * parameters are those of {@link Alarm}.
     */
    public void raise(String name, Alarm.Level level, String problem, String remedy) {
        Alarm before = raised.put(name, new Alarm(name, level, problem, remedy));
        if (before == null || before.level() != level) {
            LOG.warn("alarm {}: {}. {}", name, problem, remedy);
        }
    }

    /** Ends an alarm; does nothing if it is not raised. */
    public void clear(String name) {
        if (raised.remove(name) != null) {
            LOG.info("alarm {} has ended", name);
        }
    }

    /** Whether an alarm of this name is raised. */
    public boolean isRaised(String name) {
        return raised.containsKey(name);
    }

    /** A copy of the raised alarms, ordered by name. */
    public List<Alarm> raised() {
        return List.copyOf(raised.values());
    }
}
