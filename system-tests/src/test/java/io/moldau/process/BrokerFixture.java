package io.moldau.process;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A broker shared by the tests of one class: it starts before the first and ends after the last. Registered in a static
 * field with {@code @RegisterExtension}.
 */
public final class BrokerFixture implements BeforeAllCallback, AfterAllCallback {

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final Map<BrokerKind, BrokerFixture> SHARED = new ConcurrentHashMap<>();

    private final BrokerKind kind;
    private final Consumer<BrokerProcess> setup;
    private final boolean shared;
    private @Nullable BrokerProcess broker;

    private BrokerFixture(BrokerKind kind, boolean shared, Consumer<BrokerProcess> setup) {
        this.kind = kind;
        this.shared = shared;
        this.setup = setup;
    }

    /** The kind of broker under test, with default settings. */
    public static BrokerFixture underTest() {
        return of(BrokerKind.underTest(), broker -> {});
    }

    /** The kind of broker under test, with these settings. */
    public static BrokerFixture underTest(Consumer<BrokerProcess> setup) {
        return of(BrokerKind.underTest(), setup);
    }

    /** A broker of a given kind. */
    public static BrokerFixture of(BrokerKind kind, Consumer<BrokerProcess> setup) {
        return new BrokerFixture(kind, false, setup);
    }

    /**
     * A broker without an initial rebalance delay, shared by all test classes of this JVM that use its kind. Each test
     * class uses topics and groups of its own, and does not stop the broker.
     */
    public static BrokerFixture shared(BrokerKind kind) {
        return SHARED.computeIfAbsent(
                kind,
                any -> new BrokerFixture(
                        any,
                        true,
                        broker -> broker.with("group.initial.rebalance.delay.ms", "0")
                                .with("offsets.topic.num.partitions", "4")));
    }

    /** A directory that no other test uses, below target/runs. */
    public static Path freshDirectory(String name) {
        return ClassPaths.runs().resolve(name + "-" + ProcessHandle.current().pid() + "-" + RUNS.incrementAndGet());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (broker != null) {
            return; // shared, and started for another class
        }
        String test = context.getTestClass().map(Class::getSimpleName).orElse("run");
        BrokerProcess started = new BrokerProcess(kind, freshDirectory(shared ? "Shared" : test));
        broker = started;
        if (shared) {
            started.withJvmOptions("-Xmx256m", ClassArchive.USE_ONLY);
            Runtime.getRuntime().addShutdownHook(new Thread(started::close));
        }
        setup.accept(started);
        started.start();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (!shared) {
            Optional.ofNullable(broker).ifPresent(BrokerProcess::close);
        }
        Optional.ofNullable(broker).ifPresent(BrokerProcess::assertNoDefect);
    }

    public BrokerProcess broker() {
        if (broker == null) {
            throw new IllegalStateException("the broker is started before the first test");
        }
        return broker;
    }

    public String bootstrap() {
        return broker().bootstrap();
    }

    /** The directory of the broker's settings and output, and of a test's own output. */
    public Path directory() {
        return broker().directory();
    }

    /** A new admin client; the caller closes it. */
    public Admin admin() {
        return Admin.create(Map.of(
                "bootstrap.servers",
                bootstrap(),
                "request.timeout.ms",
                Limits.HANG_MS,
                "default.api.timeout.ms",
                Limits.HANG_MS));
    }
}
