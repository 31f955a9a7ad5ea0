package io.moldau.compat.tools;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Exit;

/**
 * A program that runs Apache's tools one after the other in one JVM, as the start of a JVM takes longer than most runs.
 * Its class path holds the tools. Its first argument is a file of {@link Step}s; for each it prints {@link #PROMPT} and
 * the step, what the tool printed, with {@link #ERROR} before each line of standard error, and {@link #EXIT} with the
 * exit code. The others are optional: the class path of Moldau, and names of tools, separated by commas, for which it
 * runs Moldau's command of that name.
 */
final class ToolRunner {

    static final String PROMPT = "$ ";
    static final String ERROR = "2> ";
    static final String EXIT = "exit ";

    /** The HMAC of a delegation token. In a step, the word HMAC stands for the last one that a tool has printed. */
    private static final Pattern HMAC = Pattern.compile("[A-Za-z0-9+/]{86}==");

    private static final int RUNNING = -1;
    private static final int TERMINATED = 143;
    private static final long POLL_MS = 20;

    /** Thrown where a tool ends its process. */
    private static final class ExitException extends RuntimeException {

        private static final long serialVersionUID = 1L;
    }

    /** What the current tool has printed. */
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    /** The threads that end an ended process, as the JVM keeps them. */
    private final Map<Thread, Thread> shutdownHooks = shutdownHooks();

    private final AtomicInteger exitCode = new AtomicInteger(RUNNING);

    private final Lines out = new Lines("");
    private final Lines err = new Lines(ERROR);

    /** Moldau's commands by the names of the tools that they stand in for. */
    private final Map<String, Method> commands = new HashMap<>();

    private ToolRunner() {}

    public static void main(String[] args) throws Exception {
        PrintStream report = System.out;
        ToolRunner runner = new ToolRunner();
        if (args.length > 1) {
            runner.replace(args[1], args[2].split(",", -1));
        }
        runner.intercept();
        String hmac = "";
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                report.println(PROMPT + line);
                int code = runner.run(Step.of(line.replace("HMAC", hmac)));
                hmac = HMAC.matcher(runner.output.toString(StandardCharsets.UTF_8))
                        .results()
                        .map(MatchResult::group)
                        .findFirst()
                        .orElse(hmac);
                report.write(runner.output.toByteArray());
                report.println(EXIT + code);
                report.flush();
            }
        }
        System.exit(0); // a tool that would have ended its process may have left threads
    }

    /** Uses Moldau's commands, loaded apart from Kafka's classes, which have other versions of the same libraries. */
    private void replace(String classPath, String... tools) throws IOException, ReflectiveOperationException {
        List<URL> places = new ArrayList<>();
        for (String place : classPath.split(File.pathSeparator, -1)) {
            places.add(Path.of(place).toUri().toURL());
        }
        ClassLoader loader = new URLClassLoader(places.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        Class<?> console = loader.loadClass("io.moldau.cli.common.Console");
        Method run = loader.loadClass("io.moldau.cli.Moldau").getMethod("run", console, String[].class);
        Arrays.stream(tools).forEach(tool -> commands.put(tool, run));
    }

    private void intercept() {
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        Exit.setExitProcedure((code, message) -> {
            end(code);
            throw new ExitException();
        });
        Exit.setHaltProcedure((code, message) -> {
            end(code);
            throw new ExitException();
        });
    }

    @SuppressWarnings("unchecked")
    private static Map<Thread, Thread> shutdownHooks() {
        try {
            Field hooks = Class.forName("java.lang.ApplicationShutdownHooks").getDeclaredField("hooks");
            hooks.setAccessible(true);
            return (Map<Thread, Thread>) hooks.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private int run(Step step) throws Exception {
        do {
            output.reset();
            exitCode.set(RUNNING);
            if (step.file() != null) {
                Files.writeString(Path.of(step.file()), step.input());
                return 0;
            }
            System.setIn(new ByteArrayInputStream(step.input().getBytes(StandardCharsets.UTF_8)));
            ThreadGroup process = new ThreadGroup(step.tool());
            Thread main = new Thread(process, () -> runMain(step), step.tool());
            main.start();
            while (exitCode.get() == RUNNING) {
                Thread.sleep(POLL_MS);
                if (step.stopAt() != null && hasPrinted(step.stopAt())) {
                    end(TERMINATED);
                } else if (isOver(process)) {
                    end(0);
                }
            }
            main.join(); // what it still prints belongs to this step, and is lost
        } while (step.until() != null && !step.isMetBy(output.toString(StandardCharsets.UTF_8)));
        return exitCode.get();
    }

    /** A process ends when only daemons are left of its threads. */
    private static boolean isOver(ThreadGroup process) {
        Thread[] threads = new Thread[2 * process.activeCount() + 1];
        int count = process.enumerate(threads);
        return Arrays.stream(threads, 0, count).allMatch(Thread::isDaemon);
    }

    private boolean hasPrinted(String text) {
        return output.toString(StandardCharsets.UTF_8).contains(text);
    }

    private void runMain(Step step) {
        try {
            Method command = commands.get(step.tool());
            if (command == null) {
                Method main = mainClass(step.tool()).getMethod("main", String[].class);
                main.invoke(null, (Object) step.arguments().toArray(String[]::new));
            } else {
                end(run(command, step));
            }
        } catch (InvocationTargetException e) {
            if (exitCode.get() == RUNNING) {
                System.err.println("Exception in thread \"main\" " + e.getCause());
                end(1);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static int run(Method command, Step step) throws ReflectiveOperationException {
        Object console = command.getParameterTypes()[0]
                .getConstructor(
                        InputStream.class,
                        PrintStream.class,
                        PrintStream.class,
                        Map.class,
                        boolean.class,
                        boolean.class)
                .newInstance(System.in, System.out, System.err, Map.of(), false, false);
        List<String> arguments = new ArrayList<>(List.of(step.tool()));
        arguments.addAll(step.arguments());
        return (int) command.invoke(null, console, arguments.toArray(String[]::new));
    }

    /** Ends the tool's run as the end of its process would: the first exit code counts, and later output is lost. */
    private synchronized void end(int code) {
        if (exitCode.get() == RUNNING) {
            List<Thread> hooks = List.copyOf(shutdownHooks.keySet());
            shutdownHooks.clear();
            hooks.forEach(Thread::start);
            hooks.forEach(ToolRunner::join);
            out.endLine();
            err.endLine();
            exitCode.compareAndSet(RUNNING, code);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?> mainClass(String tool) throws ClassNotFoundException {
        String name = switch (tool) {
            case "kafka-acls" -> "AclCommand";
            case "kafka-broker-api-versions" -> "BrokerApiVersionsCommand";
            case "kafka-client-metrics" -> "ClientMetricsCommand";
            case "kafka-cluster" -> "ClusterTool";
            case "kafka-configs" -> "ConfigCommand";
            case "kafka-console-consumer" -> "consumer.ConsoleConsumer";
            case "kafka-console-producer" -> "ConsoleProducer";
            case "kafka-console-share-consumer" -> "consumer.ConsoleShareConsumer";
            case "kafka-consumer-groups" -> "consumer.group.ConsumerGroupCommand";
            case "kafka-consumer-perf-test" -> "ConsumerPerformance";
            case "kafka-delegation-tokens" -> "DelegationTokenCommand";
            case "kafka-delete-records" -> "DeleteRecordsCommand";
            case "kafka-dump-log" -> "DumpLogSegments";
            case "kafka-features" -> "FeatureCommand";
            case "kafka-get-offsets" -> "GetOffsetShell";
            case "kafka-groups" -> "GroupsCommand";
            case "kafka-leader-election" -> "LeaderElectionCommand";
            case "kafka-log-dirs" -> "LogDirsCommand";
            case "kafka-metadata-quorum" -> "MetadataQuorumCommand";
            case "kafka-producer-perf-test" -> "ProducerPerformance";
            case "kafka-reassign-partitions" -> "reassign.ReassignPartitionsCommand";
            case "kafka-replica-verification" -> "ReplicaVerificationTool";
            case "kafka-share-groups" -> "consumer.group.ShareGroupCommand";
            case "kafka-topics" -> "TopicCommand";
            case "kafka-transactions" -> "TransactionsCommand";
            case "kafka-verifiable-consumer" -> "VerifiableConsumer";
            case "kafka-verifiable-producer" -> "VerifiableProducer";
            default -> throw new IllegalArgumentException("there is no " + tool);
        };
        for (String place : List.of("org.apache.kafka.tools.", "kafka.tools.", "kafka.admin.")) {
            try {
                return Class.forName(place + name);
            } catch (ClassNotFoundException e) {
                // the versions have it in different places
            }
        }
        throw new ClassNotFoundException(name);
    }

    /** Adds whole lines to the output while the tool runs, so that its two streams do not mix within a line. */
    private final class Lines extends OutputStream {

        private final String prefix;
        private final ByteArrayOutputStream line = new ByteArrayOutputStream();

        Lines(String prefix) {
            this.prefix = prefix;
        }

        @Override
        public synchronized void write(int octet) {
            line.write(octet);
            if (octet == '\n') {
                emit();
            }
        }

        /** Not every tool ends its last line. */
        synchronized void endLine() {
            if (line.size() > 0) {
                write('\n');
            }
        }

        private void emit() {
            if (exitCode.get() == RUNNING) {
                synchronized (output) {
                    output.writeBytes(prefix.getBytes(StandardCharsets.UTF_8));
                    output.writeBytes(line.toByteArray());
                }
            }
            line.reset();
        }
    }
}
