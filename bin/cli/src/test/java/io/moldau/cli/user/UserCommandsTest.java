package io.moldau.cli.user;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.UserAdmin.Password;
import io.moldau.cli.FakeConsole;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserCommandsTest {
    private final FakeAdmin admin = new FakeAdmin();
    private final FakeConsole console = new FakeConsole();

    private int create(String input, String... arguments) {
        return console.input(input).run(c -> new UserCreate(c, settings -> admin), arguments);
    }

    private int delete(String... arguments) {
        return console.run(c -> new UserDelete(c, settings -> admin), arguments);
    }

    private List<String> passwords() {
        return admin.users.passwords.getOrDefault("alice", Map.of()).values().stream()
                .map(Password::text)
                .toList();
    }

    @Test
    void createsListsAndDeletes() {
        assertThat(create(" s3cret \r\nmore", "alice")).isZero();
        assertThat(passwords()).containsExactly(" s3cret ", " s3cret ");
        assertThat(console.run(c -> new UserList(c, settings -> admin))).isZero();
        assertThat(console.out()).contains("alice  SCRAM-SHA-512  4096").doesNotContain("s3cret");
        assertThat(delete("alice")).isZero();
        assertThat(passwords()).isEmpty();
        assertThat(delete("alice")).isOne();
        assertThat(delete("alice", "--if-exists")).isZero();
    }

    @Test
    void replacesAPasswordOnlyOnRequestAndThenForEveryMechanism(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("password"), "new\r\n", StandardCharsets.UTF_16);
        create("old", "alice");
        assertThat(create("other", "alice")).isOne();
        assertThat(passwords()).containsOnly("old");
        assertThat(create("", "alice", "--replace", "--mechanism=SCRAM-SHA-512", "--password-file=" + file))
                .isZero();
        assertThat(passwords()).containsExactly("new");
    }

    @Test
    void explainsBadInput() {
        assertThat(create("x", "alice", "--mechanism=PLAIN")).isOne();
        assertThat(create("x", "alice", "--password-file=/missing")).isOne();
        assertThat(create("x".repeat(5000), "alice")).isOne();
        assertThat(create("x", "alice", "--password-file=.")).isOne();
        assertThat(console.err())
                .contains("--mechanism must", "from /missing", "longer than", "--password-file: . is a directory");
        assertThat(passwords()).isEmpty();
    }
}
