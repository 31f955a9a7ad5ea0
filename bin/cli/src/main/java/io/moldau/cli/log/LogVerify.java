package io.moldau.cli.log;

import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.BootId;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.log.recovery.Damage;
import io.moldau.broker.log.recovery.PartitionCheck;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Quantity;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau log verify}. */
@Command(
        description = {
            "Reads every file of log directories, and says what is damaged and what a broker does about it.",
            "Needs no broker, changes nothing, and may run beside a broker that uses the directory.",
            "Exit code: 0 no damage, 1 damage or unreadable files."
        })
public final class LogVerify implements Callable<Integer> {

    @Parameters(
            arity = "1..*",
            paramLabel = "<directory>",
            description = "A directory of log.dirs, or that of one partition in it")
    private List<Path> directories = List.of();

    @Mixin
    private FormatOption format = new FormatOption();

    private final Console console;

    /** A command that prints to {@code console}. */
    public LogVerify(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        int damages = 0;
        for (Path directory : directories) {
            Path found = directory.toAbsolutePath().normalize();
            if (!Files.isDirectory(found)) {
                throw new Failure("there is no directory " + directory);
            }
            TopicPartition one = PartitionDirectory.parse(String.valueOf(found.getFileName()));
            Path parent = found.getParent();
            damages += one == null || parent == null ? verify(found, partitions(found)) : verify(parent, List.of(one));
        }
        return damages == 0 ? 0 : 1;
    }

    private static List<TopicPartition> partitions(Path directory) throws IOException {
        Disk disk = FileDisk.at(directory);
        List<TopicPartition> partitions = new ArrayList<>();
        for (String name : disk.list("")) {
            TopicPartition partition = PartitionDirectory.parse(name);
            if (partition != null && disk.isDirectory(name)) {
                partitions.add(partition);
            }
        }
        if (partitions.isEmpty()) {
            throw new Failure(
                    directory + " has no partitions; log.dirs of a broker's configuration names its directories");
        }
        partitions.sort(Comparator.naturalOrder());
        return partitions;
    }

    private int verify(Path directory, List<TopicPartition> partitions) throws IOException {
        Disk disk = FileDisk.at(directory);
        LastShutdown lastRun = ShutdownMarker.read(disk).endOfLastRun(BootId.read("unknown"));
        var check = new PartitionCheck(new LogDir(disk, failure -> {}), lastRun);
        int damages = 0;
        for (TopicPartition partition : partitions) {
            List<Damage> found;
            try {
                found = check.check(partition);
            } catch (FileNotFoundException e) {
                console.err().println("moldau: " + partition + " has changed meanwhile; verify it again");
                continue;
            }
            found.forEach(damage -> print(directory, damage));
            damages += found.size();
        }
        console.out().flush();
        console.err()
                .println(directory + ": read " + partitions.size()
                        + (partitions.size() == 1 ? " partition, " : " partitions, ") + Quantity.bytes(check.bytes())
                        + "; " + (damages == 0 ? "no damage" : damages + " damaged files"));
        return damages;
    }

    private void print(Path directory, Damage damage) {
        if (format.format() == Format.JSON) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("file", directory.resolve(damage.file()));
            line.put("position", damage.position());
            line.put("problem", damage.problem());
            line.put("consequence", damage.consequence());
            Json.print(line, console.out());
        } else {
            String at = damage.position() == 0 ? "" : " at position " + damage.position();
            console.out().println(directory.resolve(damage.file()) + at + ": " + damage.problem());
            console.out().println("  what happens: " + damage.consequence());
        }
    }
}
