package io.moldau.cli.process;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.lang.management.ManagementFactory;
import java.security.SecureRandom;

/**
 * Initialises slow parts of the JDK and of libraries on another core, in the order in which a starting broker needs
 * them. None of them uses SLF4J, which the starting thread configures meanwhile.
 */
final class Preloading {
    private Preloading() {}

    /** Returns at once. */
    static void start() {
        Thread thread = new Thread(Preloading::run, "preloading");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run() {
        new SecureRandom().nextLong();
        ManagementFactory.getPlatformMBeanServer();
        new JsonMapper().createObjectNode();
    }
}
