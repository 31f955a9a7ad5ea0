package io.moldau.controller.store.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedDirectoryTest {

    @TempDir
    Path root;

    private Path withData(String directory) throws IOException {
        Files.createDirectories(root.resolve(directory).resolve("data"));
        return root.resolve(directory);
    }

    @Test
    void dataIsFoundInWhicheverLogDirectoryHasIt() throws IOException {
        List<String> logs = List.of(root + "/a", root + "/b");
        assertThat(EmbeddedDirectory.existing(logs)).isEmpty();

        Path data = withData("b/__cluster_metadata-02181");

        assertThat(EmbeddedDirectory.existing(logs)).contains(data);
    }

    @Test
    void dataBesideTheLogDirectoryIsUsedWhereItIs() throws IOException {
        Path data = withData("a-zookeeper");

        assertThat(EmbeddedDirectory.existing(List.of(root + "/a"))).contains(data);
        assertThat(EmbeddedDirectory.existing(List.of(root + "/a/"))).contains(data);
        assertThat(EmbeddedDirectory.named(root + "/a-zookeeper")).contains(data);
    }

    @Test
    void aUserNamesTheServerByAnyOfItsDirectories() throws IOException {
        Path data = withData("a/__cluster_metadata-02181");

        assertThat(List.of(data.toString(), root + "/a", root + "/a-zookeeper"))
                .allSatisfy(name -> assertThat(EmbeddedDirectory.named(name)).contains(data));
        assertThat(EmbeddedDirectory.named("localhost:2181/kafka-zookeeper")).isEmpty();
    }
}
