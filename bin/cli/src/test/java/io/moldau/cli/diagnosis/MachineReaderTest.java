package io.moldau.cli.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineReaderTest {

    @TempDir
    private Path root;

    @ParameterizedTest
    @CsvSource({"0::/pods/one, pods/memory.max", "4:memory:/not/visible, memory/memory.limit_in_bytes"})
    void aBrokerHasTheMemoryOfItsControlGroup(String membership, String limit) throws IOException {
        write("proc/meminfo", "MemTotal: 64000000 kB");
        write("proc/77/cmdline", "java\0-XX:MaxRAMPercentage=75.0\0kafka.Kafka\0");
        write("proc/77/cgroup", "1:cpu:/\n" + membership + "\n");
        write("sys/fs/cgroup/pods/one/memory.max", "max");
        write("sys/fs/cgroup/" + limit, "1073741824");

        assertThat(new MachineReader(root.resolve("proc")).read(List.of()).brokers())
                .singleElement()
                .matches(broker -> broker.maxMemoryBytes() == 1L << 30)
                .matches(broker -> broker.maxHeapBytes() == 768L << 20);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
