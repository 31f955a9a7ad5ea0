package io.moldau.broker.share.letters;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps an alarm raised while dead letters cannot be written. Any thread may call; the state is one loop's. */
public final class LetterAlarm {
    static final String NAME = "dead-letters-failing";

    /** A failure that is not reported again within this time has ended: nothing waits for its letters. */
    static final long FORGET_MS = 30_000;

    private record Source(String group, TopicPartition partition) {}

    private final Loop loop;
    private final Alarms alarms;
    private final Map<Source, String> problems = new LinkedHashMap<>();
    private final Map<Source, Loop.Timer> timers = new HashMap<>();

    public LetterAlarm(Loop loop, Alarms alarms) {
        this.loop = loop;
        this.alarms = alarms;
    }

    void onFailure(String group, TopicPartition partition, String topic, String cause) {
        var source = new Source(group, partition);
        loop.execute(() -> {
            problems.put(
                    source,
                    "cannot write dead letters of group " + group + " from " + partition + " to " + topic + ": "
                            + cause);
            Loop.Timer before = timers.put(source, loop.schedule(FORGET_MS, () -> end(source)));
            if (before != null) {
                before.cancel();
            }
            show();
        });
    }

    void onEnd(String group, TopicPartition partition) {
        loop.execute(() -> end(new Source(group, partition)));
    }

    private void end(Source source) {
        Loop.Timer timer = timers.remove(source);
        if (timer != null) {
            timer.cancel();
            problems.remove(source);
            show();
        }
    }

    private void show() {
        if (problems.isEmpty()) {
            alarms.clear(NAME);
            return;
        }
        alarms.raise(
                NAME,
                Alarm.Level.WARNING,
                problems.values().iterator().next()
                        + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : ""),
                "Mend that, or remove errors.deadletterqueue.topic.name from the group: waiting letters can stop its queue.");
    }
}
