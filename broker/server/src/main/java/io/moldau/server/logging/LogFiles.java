package io.moldau.server.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.OutputStreamAppender;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.controller.cluster.StateChanges;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the log of a broker among Kafka's files: the changes of partitions into state-change.log, the
 * controller's other lines into controller.log, the audit log into kafka-authorizer.log, requests into kafka-request.log, and all others into
 * server.log. Used by one thread.
 */
final class LogFiles extends AppenderBase<ILoggingEvent> {

    /** The loggers of the controller's decisions and of its requests to brokers. */
    private static final List<String> CONTROLLER =
            List.of("io.moldau.controller.active.", "io.moldau.controller.publish.");

    private final Appender<ILoggingEvent> server;
    private final Appender<ILoggingEvent> controller;
    private final Appender<ILoggingEvent> stateChange;
    private final Appender<ILoggingEvent> authorizer;
    private final Function<String, Appender<ILoggingEvent>> file;

    /** Opened with its first line: most brokers never write one. */
    private @Nullable Appender<ILoggingEvent> requests;

    /** @param file opens a file by its name */
    LogFiles(Function<String, Appender<ILoggingEvent>> file) {
        this.file = file;
        this.server = file.apply("server.log");
        this.controller = file.apply("controller.log");
        this.stateChange = file.apply("state-change.log");
        this.authorizer = file.apply("kafka-authorizer.log");
    }

    @Override
    protected void append(ILoggingEvent event) {
        fileOf(event.getLoggerName()).doAppend(event);
    }

    private Appender<ILoggingEvent> fileOf(String logger) {
        if (logger.equals(StateChanges.LOGGER)) {
            return stateChange;
        } else if (logger.equals(Access.LOGGER)) {
            return authorizer;
        } else if (logger.equals(Request.LOGGER)) {
            requests = requests == null ? file.apply("kafka-request.log") : requests;
            return requests;
        }
        return CONTROLLER.stream().anyMatch(logger::startsWith) ? controller : server;
    }

    /** Writes what an appender has buffered. */
    static void flush(@Nullable Appender<ILoggingEvent> appender) {
        if (appender instanceof LogFiles files) {
            Stream.of(files.server, files.controller, files.stateChange, files.authorizer, files.requests)
                    .forEach(LogFiles::flush);
        } else if (appender instanceof OutputStreamAppender<?> stream && stream.isStarted()) {
            try {
                stream.getOutputStream().flush();
            } catch (IOException e) {
                stream.addError("cannot write the log", e);
            }
        }
    }

    @Override
    public void stop() {
        super.stop();
        server.stop();
        controller.stop();
        stateChange.stop();
        authorizer.stop();
        if (requests != null) {
            requests.stop();
        }
    }
}
