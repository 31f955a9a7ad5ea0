package io.moldau.broker.log;

import java.util.function.Consumer;

/** Lets a check read a log without ending its rest, which would hide what the product does at rest. */
public final class RestingCopy {
    private RestingCopy() {}

    /** Passes the log on, or a copy while it rests; the action must change nothing. */
    public static void read(Log log, Consumer<Log> action) {
        RestingLog rest = log.resting();
        if (rest == null) {
            action.accept(log);
            return;
        }
        LogState state = RestingLog.unpack(rest.packed(), log.context(), log.config());
        try {
            action.accept(new Log(log.context(), log.config(), log.topicId(), state));
        } finally {
            state.abandon();
        }
    }
}
