package io.moldau.compat.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.LocalProgram;
import io.moldau.process.NativeProgram;
import io.moldau.process.Program;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** A group whose members are programs that a test starts, stops and kills. */
public final class MemberGroup implements AutoCloseable {

    /** The setting of a member of the consumer protocol. */
    public static final String CONSUMER_PROTOCOL = "group.protocol=consumer";

    /** The consumer that a member uses. */
    public enum Kind {
        MOLDAU(ClassPaths.kafkaClients("3.9.2") + File.pathSeparator + ClassPaths.moldau(), MoldauMember.class),
        JAVA_3_9(ClassPaths.kafkaClients("3.9.2"), JavaMember.class),
        JAVA_4_3(ClassPaths.kafkaClients("4.3.1"), JavaMember.class),
        JAVA_4_4(ClassPaths.kafkaClients("4.4.0"), JavaMember.class),
        /** Release 2.15, always in a process of its own. */
        LIBRDKAFKA("", Librdkafka.class);

        private final String classPath;
        private final Class<?> program;

        Kind(String classPath, Class<?> program) {
            this.classPath = classPath;
            this.program = program;
        }
    }

    private static final class Member {
        private final Program program;
        private boolean isRunning = true;
        private @Nullable Long killedMs;

        Member(Program program) {
            this.program = program;
        }
    }

    private final Path directory;
    private final String subscription;
    private final List<String> properties;
    private final Map<String, Member> members = new LinkedHashMap<>();

    /**
     * Describes a group without members.
     *
     * @param subscription a topic, or {@code ~} and a pattern
     * @param properties settings of every member, as {@code key=value}
     */
    public MemberGroup(String bootstrap, Path directory, String groupId, String subscription, List<String> properties) {
        this.directory = directory.resolve(groupId);
        this.subscription = subscription;
        this.properties = new ArrayList<>(List.of(
                "bootstrap.servers=" + bootstrap,
                "group.id=" + groupId,
                "auto.offset.reset=earliest",
                "auto.commit.interval.ms=300",
                "metadata.max.age.ms=1000"));
        this.properties.addAll(properties);
    }

    /** Fetches and builds librdkafka unless that is done, so that its first member starts as quickly as the others. */
    public static void buildLibrdkafka() {
        assertThat(Librdkafka.MEMBER).isExecutable();
    }

    /** Starts a member with a new name, in this JVM if it can run there. */
    public void start(String name, Kind kind, String... more) {
        if (kind == Kind.LIBRDKAFKA) {
            startProcess(name, kind, more);
            return;
        }
        // The test has the libraries of these two.
        String classPath = kind == Kind.MOLDAU || kind == Kind.JAVA_3_9 ? null : kind.classPath;
        add(name, LocalProgram.start(name, output(name), classPath, kind.program, arguments(more)));
    }

    /** Starts a member with a new name in a process of its own, which can be killed. */
    public void startProcess(String name, Kind kind, String... more) {
        boolean isNative = kind == Kind.LIBRDKAFKA;
        List<String> command =
                new ArrayList<>(List.of(isNative ? Librdkafka.MEMBER.toString() : kind.program.getName()));
        command.addAll(arguments(more));
        if (isNative) {
            // The default delays a reconnect to a restarted broker by up to 10 s.
            command.add("reconnect.backoff.max.ms=1000");
            add(name, NativeProgram.start(name, output(name), command));
            return;
        }
        add(name, JavaProcess.start(name, output(name), List.of("-Xmx128m"), kind.classPath, command));
    }

    private List<String> arguments(String... more) {
        List<String> arguments = new ArrayList<>(List.of(subscription));
        if (!List.of(more).contains(CONSUMER_PROTOCOL)) {
            arguments.addAll(List.of("session.timeout.ms=60000", "heartbeat.interval.ms=300"));
        }
        arguments.addAll(properties);
        arguments.addAll(List.of(more));
        return arguments;
    }

    private Path output(String member) {
        return directory.resolve(member + ".out");
    }

    private void add(String name, Program program) {
        if (members.put(name, new Member(program)) != null) {
            throw new IllegalArgumentException(name + " is in use");
        }
    }

    /** Closes a member: it leaves the group, unless it is static. */
    public void stop(String name) {
        member(name).isRunning = false;
        member(name).program.terminate(Limits.HANG);
    }

    /** Kills the process of a member: it does not leave the group. */
    public void kill(String name) {
        Member member = member(name);
        if (member.program instanceof NativeProgram program) {
            program.close();
        } else {
            ((JavaProcess) member.program).kill9();
        }
        member.isRunning = false;
        member.killedMs = System.currentTimeMillis();
    }

    private Member member(String name) {
        return Objects.requireNonNull(members.get(name));
    }

    /** The assignments and reads so far. */
    public GroupHistory history() {
        GroupHistory history = new GroupHistory();
        members.forEach((name, member) -> {
            String output = member.program.output();
            // The last line may be incomplete.
            String whole = output.substring(0, output.lastIndexOf('\n') + 1);
            history.add(name, whole.lines().toList(), member.killedMs);
        });
        return history;
    }

    /** Waits until the history passes a check, and returns it. Fails at once if a partition has had two owners. */
    public GroupHistory await(Consumer<GroupHistory> check) {
        AtomicReference<GroupHistory> last = new AtomicReference<>(history());
        try {
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .pollInterval(Duration.ofMillis(200))
                    .pollInSameThread()
                    .untilAsserted(() -> {
                        // The outputs are read in turn: only a second reading shows whether an overlap is real.
                        GroupHistory history = history();
                        List<String> doubleOwners = history.doubleOwners();
                        if (!doubleOwners.isEmpty()
                                && !Collections.disjoint(doubleOwners, history().doubleOwners())) {
                            throw new IllegalStateException("two owners: " + doubleOwners);
                        }
                        check.accept(history);
                        last.set(history);
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(e.getMessage() + "\n" + tails(), e);
        }
        return Objects.requireNonNull(last.get());
    }

    /** Waits until the running members own all partitions, in shares that differ by one at most. */
    public GroupHistory awaitBalance(int partitions) {
        List<String> running =
                members.keySet().stream().filter(name -> member(name).isRunning).toList();
        int least = partitions / running.size();
        return await(history -> {
            List<Integer> sizes =
                    running.stream().map(name -> history.owned(name).size()).toList();
            assertThat(sizes).as("%s", history).allMatch(size -> size == least || size == least + 1);
            assertThat(sizes.stream().mapToInt(Integer::intValue).sum()).isEqualTo(partitions);
        });
    }

    /** Waits until a record of each partition has been read from now on. */
    public void awaitProgress(int partitions) {
        long nowMs = System.currentTimeMillis();
        await(history -> assertThat(history.readSince(nowMs)).hasSize(partitions));
    }

    /** Waits until so many different records have been read. */
    public GroupHistory awaitReads(int records) {
        return await(history -> assertThat(history.distinctReads()).isEqualTo(records));
    }

    /** The last lines of the members' outputs, for a failure message. */
    public String tails() {
        StringBuilder tails = new StringBuilder();
        members.values().forEach(member -> tails.append(member.program.tail()).append('\n'));
        return tails.toString();
    }

    @Override
    public void close() {
        members.values().forEach(member -> member.program.close());
    }
}
