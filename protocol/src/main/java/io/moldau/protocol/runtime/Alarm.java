package io.moldau.protocol.runtime;

/**
 * A condition of a broker that an operator has to know of, for as long as it holds.
 *
 * @param name of the kind of condition, such as {@code stray-logs}; it is the label of a metric, so it names no topic,
 *     path or number
 * @param problem what is wrong, as a clause without the broker's id, which readers put before it
 * @param remedy what an operator does about it, as a sentence
 */
public record Alarm(String name, Level level, String problem, String remedy) {

    /** What the condition means for the broker's clients, in rising order. */
    public enum Level {
        /** The broker serves its clients. */
        WARNING(1),
        /** The broker is not ready: a rolling restart must not go on to the next one. */
        UNREADY(2),
        /** The broker is not ready, and only a restart of its process helps. */
        RESTART(3);

        private final int code;

        Level(int code) {
            this.code = code;
        }

        /** The number of the level, in metrics and on the wire. */
        public int code() {
            return code;
        }

        /** The level with this number; the highest for that of a later release. */
        public static Level of(int code) {
            return code <= WARNING.code ? WARNING : code == UNREADY.code ? UNREADY : RESTART;
        }
    }
}
