package io.moldau.process;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The two broker programs, and how to start each with a server.properties. */
public enum BrokerKind {
    KAFKA(true) {
        @Override
        public JavaProcess launch(Host host, Path directory, Path settings, List<String> jvmOptions) {
            return launchKafka(host, directory, settings, jvmOptions, ClassPaths.kafka(), "");
        }
    },
    MOLDAU(false) {
        @Override
        public JavaProcess launch(Host host, Path directory, Path settings, List<String> jvmOptions) {
            return launchMoldau(host, directory, settings, jvmOptions, ClassPaths.moldau());
        }
    };

    static final String OUTPUT = "broker.out";

    private final boolean needsZooKeeper;

    BrokerKind(boolean needsZooKeeper) {
        this.needsZooKeeper = needsZooKeeper;
    }

    /** The broker under test; Kafka to check a test itself. */
    public static BrokerKind underTest() {
        return valueOf(System.getProperty("moldau.broker.under.test", "moldau").toUpperCase(java.util.Locale.ROOT));
    }

    /** Whether the broker needs a separate ZooKeeper process. */
    public boolean needsZooKeeper() {
        return needsZooKeeper;
    }

    /** Starts a broker, with its output in {@code directory}, and does not wait for it. */
    public abstract JavaProcess launch(Host host, Path directory, Path settings, List<String> jvmOptions);

    /** Starts the Kafka on a class path; {@code plugins} is empty, or the end of that path. */
    public static JavaProcess launchKafka(
            Host host, Path directory, Path settings, List<String> jvmOptions, String classPath, String plugins) {
        List<String> options = new ArrayList<>(jvmOptions);
        if (!plugins.isEmpty()) {
            options.add(ClassArchive.USE_ONLY);
        }
        options.add(Log4j.option(directory));
        return JavaProcess.start(
                host,
                "Kafka",
                directory.resolve(OUTPUT),
                options,
                classPath,
                plugins,
                Map.of(),
                List.of("kafka.Kafka", settings.toString()));
    }

    /** Starts the Moldau on a class path, which may be that of another build. */
    public static JavaProcess launchMoldau(
            Host host, Path directory, Path settings, List<String> jvmOptions, String classPath) {
        return launchMoldau(host, directory, settings, jvmOptions, classPath, "");
    }

    /** The same with {@code plugins}, unless that is empty, in the variable CLASSPATH. */
    public static JavaProcess launchMoldau(
            Host host, Path directory, Path settings, List<String> jvmOptions, String classPath, String plugins) {
        List<String> options = new ArrayList<>(jvmOptions);
        options.addAll(List.of(
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
                "-Dio.netty.tryReflectionSetAccessible=true"));
        if (classPath.equals(ClassPaths.moldau())) {
            options.add("-Djavax.management.builder.initial=io.moldau.server.WatchedMBeanServer");
        }
        return JavaProcess.start(
                host,
                "Moldau",
                directory.resolve(OUTPUT),
                options,
                classPath,
                "",
                plugins.isEmpty() ? Map.of() : Map.of("CLASSPATH", plugins),
                List.of("io.moldau.cli.Moldau", "broker", "start", settings.toString()));
    }
}
