package io.moldau.chaos.app;

import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Log4j;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A Kafka Streams application that counts words, in a process of its own. */
final class WordCountApp implements AutoCloseable {

    static final String LINES = "lines";
    static final String COUNTS = "counts";

    /** The application id, which is also the group id. */
    static final String ID = "word-count";

    private final int instances;
    private final JavaProcess process;

    private WordCountApp(int instances, JavaProcess process) {
        this.instances = instances;
        this.process = process;
    }

    /**
     * Starts the application.
     *
     * @param version of Streams: 3.9.2 or 4.3.1
     * @param instances members of its group, each with threads, connections and a state of its own
     * @param more settings as {@code key=value}, which override those below
     */
    static WordCountApp start(String version, Path directory, int instances, String bootstrap, String... more) {
        List<String> command = new ArrayList<>(List.of(
                ClassPaths.oracleSource("WordCount.java").toString(),
                LINES,
                COUNTS,
                Integer.toString(instances),
                "application.id=" + ID,
                "bootstrap.servers=" + bootstrap,
                "state.dir=" + directory.resolve("streams"),
                "replication.factor=3",
                "commit.interval.ms=500",
                "auto.offset.reset=earliest",
                "dsl.store.suppliers.class="
                        + "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers"));
        command.addAll(List.of(more));
        return new WordCountApp(
                instances,
                JavaProcess.start(
                        "Streams",
                        directory.resolve("streams.out"),
                        List.of("-Xmx256m", Log4j.option(directory)),
                        ClassPaths.kafkaTools(version),
                        command));
    }

    boolean isRunning() {
        String output = process.output();
        return process.isAlive()
                && IntStream.rangeClosed(1, instances).allMatch(i -> output.contains("instance-" + i + " RUNNING"));
    }

    String tail() {
        return process.tail();
    }

    @Override
    public void close() {
        process.close();
    }
}
