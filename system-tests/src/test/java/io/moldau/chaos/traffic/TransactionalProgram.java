package io.moldau.chaos.traffic;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/**
 * A {@link TransactionalWriter} as a program, for a process whose class path holds another release of kafka-clients.
 *
 * <p>Arguments: name, bootstrap addresses, topic, partitions, seed, and a file whose appearance ends the program. It
 * prints {@link #OUTCOMES} and the outcome of each transaction, in order.
 */
public final class TransactionalProgram {

    /** Begins the line with the outcomes. */
    public static final String OUTCOMES = "OUTCOMES ";

    private static final Duration PAUSE = Duration.ofMillis(10);

    private TransactionalProgram() {}

    public static void main(String[] args) throws Exception {
        Path end = Path.of(args[5]);
        try (TransactionalWriter writer = new TransactionalWriter(
                args[0], args[1], args[2], Integer.parseInt(args[3]), Long.parseLong(args[4]))) {
            Future<?> writing = writer.start(PAUSE);
            while (!writing.isDone() && !Files.exists(end)) {
                Thread.sleep(PAUSE.toMillis());
            }
            writer.finish();
            writing.get();
            writer.begin();
            writer.end(true); // every marker before it is written
            System.out.println(
                    OUTCOMES + writer.outcomes().stream().map(Enum::name).collect(Collectors.joining(",")));
        }
    }
}
