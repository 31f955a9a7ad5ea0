package io.moldau.cli.recover;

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

/** {@code moldau recover}. */
@Command(
        description = {
            "Rebuilds lost or stale metadata from the disks of the stopped brokers, and forms a new",
            "quorum from a surviving quorum.log. Deletes no log.",
            "Only shows what it would do, unless --execute is given.",
            "See also: moldau recover inventory, moldau recover confirm."
        })
public final class Recover implements Callable<Integer> {

    @Parameters(paramLabel = "<broker>", arity = "1..*", description = Recovery.BROKERS)
    private List<Path> brokers = new ArrayList<>();

    @Mixin
    private Recovery recovery = new Recovery();

    private final Console console;
    private final InstantSource clock;

    /** A command that writes to {@code console}. */
    public Recover(Console console, InstantSource clock) {
        this.console = console;
        this.clock = clock;
    }

    @Override
    public Integer call() throws IOException {
        recovery.run(brokers, null, console, clock);
        return 0;
    }
}
