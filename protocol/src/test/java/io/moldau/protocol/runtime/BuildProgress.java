package io.moldau.protocol.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.opentest4j.TestAbortedException;

/**
 * Shows on Maven's terminal each slow test class when it ends, and the new {@link TestSeed} of a test that fails. JUnit
 * finds it as a service. The classes of a JVM must run one after the other.
 */
public final class BuildProgress
        implements BeforeAllCallback, AfterAllCallback, AfterEachCallback, InvocationInterceptor {

    private static final long SLOW_SECONDS = 15;

    /** Maven sends {@code System.err} to a file, but passes on what the process itself writes there. */
    private static final PrintStream TERMINAL = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    /** The last new seed of the class that runs. */
    private static volatile @Nullable Long seed;

    private long startNs;

    static void onNewSeed(long newSeed) {
        seed = newSeed;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (context.getEnclosingTestClasses().isEmpty()) {
            startNs = System.nanoTime();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(cause -> showSeed(context, cause));
    }

    @Override
    public void interceptDynamicTest(
            Invocation<Void> test, DynamicTestInvocationContext invocation, ExtensionContext context) throws Throwable {
        try {
            test.proceed();
        } catch (Throwable cause) {
            showSeed(context, cause);
            throw cause;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        context.getExecutionException().ifPresent(cause -> showSeed(context, cause));
        if (context.getEnclosingTestClasses().isEmpty()) {
            seed = null;
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
            if (seconds >= SLOW_SECONDS) {
                TERMINAL.println("  " + context.getDisplayName() + ": " + seconds + " s");
            }
        }
    }

    private static void showSeed(ExtensionContext context, Throwable cause) {
        if (seed != null && !(cause instanceof TestAbortedException)) {
            TERMINAL.println("  " + name(context) + " failed with -Dseed=" + seed);
        }
    }

    /** The class, the method and the case; the root stands for JUnit's engine. */
    private static String name(ExtensionContext context) {
        ExtensionContext parent = context.getParent().orElseThrow();
        return (parent.getParent().isPresent() ? name(parent) + " " : "") + context.getDisplayName();
    }
}
