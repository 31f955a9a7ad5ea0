package io.moldau.http;

import io.moldau.protocol.runtime.Alarm;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers the questions of orchestrators: {@code /health/live}, whether the process works, and {@code /health/ready},
 * whether its broker serves clients. Neither asks another broker or waits for anything.
 */
final class Health implements Resource {

    /**
     * The state of the broker.
     *
     * @param id null until it is known
     * @param reasons why it does not serve clients, apart from its alarms
     * @param openedLogs progress of the start: a log may need recovery before it is open
     */
    record State(@Nullable Integer id, List<String> reasons, int openedLogs, int logs, List<Alarm> alarms) {

        State(@Nullable Integer id, List<String> reasons, int openedLogs, int logs) {
            this(id, reasons, openedLogs, logs, List.of());
        }

        /** The reasons, and the alarms that make the broker unready. */
        List<String> allReasons() {
            return Stream.concat(alarms(Alarm.Level.UNREADY), reasons.stream()).toList();
        }

        private Stream<String> alarms(Alarm.Level lowest) {
            return alarms.stream()
                    .filter(alarm -> alarm.level().compareTo(lowest) >= 0)
                    .map(alarm -> alarm.problem() + ". " + alarm.remedy());
        }

        boolean isReady() {
            return allReasons().isEmpty();
        }
    }

    private final Supplier<State> state;

    Health(Supplier<State> state) {
        this.state = state;
    }

    @Override
    public Reply get(Query query) {
        return switch (query.shown()) {
            case "/health/live" -> live(state.get());
            case "/health/ready" -> ready(state.get());
            default -> throw HttpException.notFound("there are /health/live and /health/ready");
        };
    }

    private static Reply live(State state) {
        List<String> reasons = state.alarms(Alarm.Level.RESTART).toList();
        if (reasons.isEmpty()) {
            return Reply.json(Map.of("live", true));
        }
        return Reply.json(
                HttpResponseStatus.SERVICE_UNAVAILABLE, new TreeMap<>(Map.of("live", false, "reasons", reasons)));
    }

    private static Map<String, String> document(Alarm alarm) {
        Map<String, String> document = new LinkedHashMap<>();
        document.put("name", alarm.name());
        document.put("level", alarm.level().name().toLowerCase(Locale.ROOT));
        document.put("problem", alarm.problem());
        document.put("remedy", alarm.remedy());
        return document;
    }

    private static Reply ready(State state) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("ready", state.isReady());
        document.put("broker", state.id());
        document.put("reasons", state.allReasons());
        document.put("opened_logs", state.openedLogs());
        document.put("logs", state.logs());
        if (!state.alarms().isEmpty()) {
            document.put("alarms", state.alarms().stream().map(Health::document).toList());
        }
        return Reply.json(state.isReady() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE, document);
    }
}
