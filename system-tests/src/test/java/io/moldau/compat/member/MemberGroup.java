package io.moldau.compat.member;

import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.LocalProgram;
import io.moldau.process.Program;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A group whose members are programs that a test starts, stops and kills. */
public final class MemberGroup implements AutoCloseable {

    /** The consumer that a member uses. */
    public enum Kind {
        MOLDAU(ClassPaths.kafkaClients("3.9.2") + File.pathSeparator + ClassPaths.moldau(), MoldauMember.class),
        JAVA_3_9(ClassPaths.kafkaClients("3.9.2"), JavaMember.class),
        JAVA_4_3(ClassPaths.kafkaClients("4.3.1"), JavaMember.class);

        private final String classPath;
        private final Class<?> program;

        Kind(String classPath, Class<?> program) {
            this.classPath = classPath;
            this.program = program;
        }
    }

    private static final class Member {
        private final Program program;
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
                "session.timeout.ms=60000",
                "heartbeat.interval.ms=300",
                "metadata.max.age.ms=1000"));
        this.properties.addAll(properties);
    }

    /** Starts a member with a new name in this JVM. */
    public void start(String name, Kind kind, String... more) {
        String classPath = kind == Kind.JAVA_4_3 ? kind.classPath : null; // the test has the libraries of the others
        add(name, LocalProgram.start(name, output(name), classPath, kind.program, arguments(more)));
    }

    /** Starts a member with a new name in a process of its own, which can be killed. */
    public void startProcess(String name, Kind kind, String... more) {
        List<String> command = new ArrayList<>(List.of(kind.program.getName()));
        command.addAll(arguments(more));
        add(name, JavaProcess.start(name, output(name), List.of("-Xmx128m"), kind.classPath, command));
    }

    private List<String> arguments(String... more) {
        List<String> arguments = new ArrayList<>(List.of(subscription));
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
        member(name).program.terminate(Limits.HANG);
    }

    /** Kills the process of a member: it does not leave the group. */
    public void kill(String name) {
        Member member = member(name);
        ((JavaProcess) member.program).kill9();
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
