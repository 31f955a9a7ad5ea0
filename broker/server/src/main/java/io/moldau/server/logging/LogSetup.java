package io.moldau.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.TimeBasedRollingPolicy;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.util.FileSize;
import io.moldau.broker.network.Request;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Configures logging in code, which starts faster than XML, when the first logger is created. A configuration of the
 * user's own, named by the system property {@code logback.configurationFile}, takes its place.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {

    /** The log output of a kind of process. */
    public enum Audience {
        /** Warnings only, on standard error. */
        TOOL,
        /** Everything, into {@link LogFiles}. */
        DEV,
        /** Everything, into {@link LogFiles} and on standard output. */
        BROKER
    }

    private static volatile Audience audience = Audience.TOOL;
    private static volatile Path directory = Path.of("logs");

    /** The line format that log scrapers parse; unescaped parentheses would be a group in Logback's syntax. */
    private static final String PATTERN = "[%d] %p %m \\(%c\\)%n";

    /** One file per hour, as scripts expect, kept for a week and up to a size in total. */
    private static final String ROLLOVER_SUFFIX = ".%d{yyyy-MM-dd-HH}";

    private static final int KEPT_FILES = 7 * 24;
    private static final FileSize KEPT_SIZE = new FileSize(FileSize.GB_COEFFICIENT);

    /**
     * Chooses the log output. Has no effect after the first logger is created.
     *
     * @param logs the directory of the files
     */
    public static void use(Audience wanted, Path logs) {
        StderrLogs.yieldToLogback();
        audience = wanted;
        directory = logs;
    }

    /** Writes the queued lines, and ends logging. To be called last before the process ends. */
    public static void close() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            for (var filter : context.getTurboFilterList()) {
                if (filter instanceof RepeatLimit limit) {
                    limit.endWindow();
                }
            }
            context.stop();
        }
    }

    /** Ends logging after a fatal error, and prints the reason if the terminal does not show the log. */
    public static void closeAfter(String reason) {
        close();
        if (audience == Audience.DEV) {
            System.err.println("moldau: " + reason + "; the log files are in " + directory);
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (audience != Audience.TOOL) {
            context.addTurboFilter(new RepeatLimit(end -> {
                var unused = context.getScheduledExecutorService()
                        .schedule(end, RepeatLimit.WINDOW_SECONDS, TimeUnit.SECONDS);
            }));
        }
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(audience == Audience.TOOL ? Level.WARN : Level.INFO);
        quieten(context);
        // As in Kafka, DEBUG for all does not log each request.
        context.getLogger(Request.LOGGER).setLevel(Level.WARN);
        if (audience == Audience.TOOL) {
            root.addAppender(standardError(context));
        } else {
            List<Appender<ILoggingEvent>> targets = new ArrayList<>();
            LogFiles files = new LogFiles(name -> file(context, directory.resolve(name)));
            files.setContext(context);
            files.start();
            targets.add(files);
            if (audience == Audience.BROKER) {
                ConsoleAppender<ILoggingEvent> out = new ConsoleAppender<>() {
                    @Override
                    public void setOutputStream(OutputStream stream) {
                        super.setOutputStream(new BufferedOutputStream(stream));
                    }
                };
                out.setImmediateFlush(false);
                targets.add(started(out, context));
            }
            root.addAppender(new LogQueue(context, targets));
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Libraries that log many lines at every start. */
    private static void quieten(LoggerContext context) {
        for (String library : new String[] {"org.apache.zookeeper", "org.apache.curator", "io.netty", "net.openhft"}) {
            context.getLogger(library).setLevel(Level.WARN);
        }
        // It warns of each step of an election; the quorum logs the results.
        context.getLogger("io.microraft").setLevel(Level.ERROR);
        // It warns that a connection limit is off, which an embedded server does not need.
        context.getLogger("org.apache.zookeeper.server.ServerCnxnFactory").setLevel(Level.ERROR);
        // It warns of a connection timeout above the session timeout, which a start on a busy machine needs.
        context.getLogger("org.apache.curator.CuratorZookeeperClient").setLevel(Level.ERROR);
        context.getLogger(StderrLogs.NETTY_WITHOUT_CARD).setLevel(Level.ERROR);
    }

    private static ConsoleAppender<ILoggingEvent> standardError(LoggerContext context) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget("System.err");
        return started(appender, context);
    }

    private static RollingFileAppender<ILoggingEvent> file(LoggerContext context, Path path) {
        String file = path.toString();
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        TimeBasedRollingPolicy<ILoggingEvent> hourly = new TimeBasedRollingPolicy<>();
        appender.setFile(file);
        appender.setImmediateFlush(false);
        hourly.setContext(context);
        hourly.setParent(appender);
        hourly.setFileNamePattern(file + ROLLOVER_SUFFIX);
        hourly.setMaxHistory(KEPT_FILES);
        hourly.setTotalSizeCap(KEPT_SIZE);
        hourly.start();
        appender.setRollingPolicy(hourly);
        return started(appender, context);
    }

    private static <A extends OutputStreamAppender<ILoggingEvent>> A started(A appender, LoggerContext context) {
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.setPattern(PATTERN);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        appender.setContext(context);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
