package io.moldau.cli.recover;

import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.cli.common.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau metadata restore}. */
@Command(
        description = {
            "Replaces the metadata of a stopped cluster with a backup, corrected by what the brokers'",
            "disks hold: newer topics and assignments stay. Keeps a copy of what it replaces.",
            "Only shows what it would do, unless --execute is given."
        })
public final class RestoreMetadata implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "<backup>", description = "A file from moldau metadata backup")
    private Path file = Path.of("");

    @Parameters(index = "1..*", paramLabel = "<broker>", arity = "1..*", description = Recovery.BROKERS)
    private List<Path> brokers = new ArrayList<>();

    @Mixin
    private Recovery recovery = new Recovery();

    private final Console console;
    private final InstantSource clock;

    /** A command that writes to {@code console}. */
    public RestoreMetadata(Console console, InstantSource clock) {
        this.console = console;
        this.clock = clock;
    }

    @Override
    public Integer call() throws IOException {
        recovery.run(brokers, RecoveryFile.BACKUP.decode(file.toString(), LocalFiles.read(file)), console, clock);
        return 0;
    }
}
