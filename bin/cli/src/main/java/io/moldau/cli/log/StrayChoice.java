package io.moldau.cli.log;

import io.moldau.admin.StoredLog;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.LogInventory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments with which an operator names strays. */
final class StrayChoice {

    @Parameters(arity = "1..*", paramLabel = "<directory>", description = "Strays, as moldau log strays names them")
    private List<String> names = List.of();

    @Option(names = "--broker", paramLabel = "<id>", description = "The broker, if several have a stray of this name")
    private @Nullable Integer broker;

    @Option(
            names = "--log-dir",
            paramLabel = "<path>",
            description = "The log directory, if several of a broker have it")
    private @Nullable String logDir;

    /** The names, each once; of a path, its last part. */
    List<String> names() {
        return names.stream()
                .map(name -> name.replaceAll("/+$", "").replaceAll(".*/", ""))
                .distinct()
                .toList();
    }

    /** The partition that a name stands for, whose topic may be shortened. */
    static TopicPartition partitionOf(String name) {
        TopicPartition partition = LogSummary.partitionOf(name);
        if (partition == null) {
            throw new Failure(
                    "'" + name + "' is not the name of a log's directory; moldau log strays lists the strays");
        }
        return partition;
    }

    /**
     * The stray of this name.
     *
     * @param renamed the logs that count under the name which they had when an earlier command chose them
     * @throws Failure unless there is exactly one
     */
    StoredLog find(LogInventory inventory, String name, Predicate<StoredLog> renamed) {
        List<StoredLog> found = inventory.logs().stream()
                .filter(log -> broker == null || log.broker() == broker)
                .filter(log -> logDir == null || Path.of(log.logDir()).equals(Path.of(logDir)))
                .filter(log -> (log.isStray() && log.directory().equals(name))
                        || (name.equals(log.alias()) && renamed.test(log)))
                .toList();
        if (!found.stream().allMatch(StoredLog::isInBucket)) {
            // An earlier command has copied it from the bucket.
            found = found.stream().filter(log -> !log.isInBucket()).toList();
        }
        if (found.isEmpty()) {
            throw missing(inventory, name);
        } else if (found.stream()
                        .map(log -> log.broker() + " " + log.logDir())
                        .distinct()
                        .count()
                > 1) {
            throw new Failure("several strays have the name " + name + "; choose one:"
                    + found.stream()
                            .map(log -> "\n  --broker %d --log-dir %s  (%s)"
                                    .formatted(log.broker(), log.logDir(), LogText.content(log)))
                            .collect(Collectors.joining()));
        }
        return found.stream()
                .filter(log -> log.isStray() && log.directory().equals(name))
                .findFirst()
                .orElse(found.get(0));
    }

    private Failure missing(LogInventory inventory, String name) {
        StringBuilder text = new StringBuilder("there is no stray " + name)
                .append(broker == null ? "" : " on broker " + broker)
                .append(logDir == null ? "" : " in " + logDir)
                .append("; moldau log strays lists them");
        inventory.strays().stream()
                .filter(log -> log.partition().equals(LogSummary.partitionOf(name)))
                .forEach(log -> text.append("\n  broker " + log.broker() + " has " + log.directory()));
        inventory.gaps().forEach(gap -> text.append("\n  " + gap));
        return new Failure(text.toString());
    }
}
