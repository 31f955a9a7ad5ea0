package io.moldau.server;

import ch.qos.logback.classic.PatternLayout;
import io.moldau.config.KeyTable;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;
import java.text.SimpleDateFormat;
import java.time.ZoneId;
import java.util.Locale;
import java.util.TimeZone;

/**
 * Initialises slow parts of the JDK and of libraries on another core, in the order in which a starting broker needs
 * them. None of them uses SLF4J, which the starting thread configures meanwhile.
 */
public final class Preloading {
    private Preloading() {}

    /** Returns at once. */
    public static void start() {
        Thread thread = new Thread(Preloading::run, "preloading");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run() {
        KeyTable.broker();
        // Logback's rolling files need locale data and time zones.
        new SimpleDateFormat("", Locale.getDefault()).setTimeZone(TimeZone.getTimeZone(ZoneId.systemDefault()));
        new PatternLayout().stop();
        new SecureRandom().nextLong();
        ManagementFactory.getPlatformMBeanServer();
    }
}
