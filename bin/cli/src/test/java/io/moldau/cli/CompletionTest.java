package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script in a real bash, with a command in the place of moldau that prints what it is asked for. */
class CompletionTest {

    @TempDir
    Path directory;

    @Test
    void completesCommandsOptionsAndNames() throws IOException, InterruptedException {
        assertThat(completed("to")).containsExactly("topic", "top");
        assertThat(completed("topic", "de")).containsExactly("describe", "delete");
        assertThat(completed("topic", "describe", "--form")).containsExactly("--format");
        assertThat(completed("topic", "describe", "--format", "")).containsExactly("text", "json");
        assertThat(completed("topic", "describe", "")).containsExactly("names", "topics");
        assertThat(completed("consume", "--group", "")).containsExactly("names", "groups");
        assertThat(completed("group", "reset", "-b", "there", ":", "9093", "--to", "end", ""))
                .containsExactly("names", "groups", "-b", "there:9093");
        assertThat(completed("dev", "")).isEmpty();
    }

    /** Any client can name a group so: the shell must see a name, and the user one quoted word. */
    @Test
    void aNameOfTheClusterIsNeverRun() throws IOException, InterruptedException {
        Path planted = directory.resolve("planted");
        String name = "$(touch${IFS}" + planted + ")";

        assertThat(completed("consume", "-b", name, "--group", ""))
                .containsExactly("names", "groups", "-b", "\\$\\(touch\\$\\{IFS\\}" + planted + "\\)");
        assertThat(completed("consume", "-b", "two words", "--group", "tw")).containsExactly("two\\ words");
        assertThat(completed("consume", "-b", "two words", "--group", "two\\ w"))
                .containsExactly("two\\ words");
        assertThat(planted).doesNotExist();
    }

    @Test
    void namesThatATerminalWouldObeyAreLeftOut() {
        FakeAdmin admin = new FakeAdmin();
        admin.groups.group("billing").group("two\nlines").group("\u001b[2J");
        FakeConsole console = new FakeConsole();

        assertThat(console.run(c -> new Names(c, properties -> admin), "groups"))
                .isZero();

        assertThat(console.out()).isEqualTo("billing\n");
    }

    private List<String> completed(String... words) throws IOException, InterruptedException {
        FakeConsole console = new FakeConsole();
        assertThat(console.run(Commands.all(), List.of("completion", "bash"))).isZero();
        Path moldau = directory.resolve("moldau");
        Files.writeString(moldau, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertThat(moldau.toFile().setExecutable(true)).isTrue();
        String script = console.out()
                + "COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _moldau; printf '%s\\n' \"${COMPREPLY[@]}\"\n";
        List<String> command = new ArrayList<>(List.of("bash", "-c", script, "completion", moldau.toString()));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        // Bash would warn of a locale that is not installed.
        builder.environment().keySet().retainAll(Set.of("PATH"));
        Process bash = builder.start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(output).isZero();
        return output.lines().filter(line -> !line.isEmpty()).toList();
    }
}
