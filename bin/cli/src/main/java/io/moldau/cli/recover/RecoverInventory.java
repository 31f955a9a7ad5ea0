package io.moldau.cli.recover;

import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.cli.common.Console;
import io.moldau.protocol.message.BrokerInventory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau recover inventory}. */
@Command(
        description = {
            "Writes what the disks of a stopped broker hold to a file. On another machine, moldau recover",
            "and moldau metadata restore take it in place of this broker's properties.",
            "The file has no records; that of a voter has the metadata with its secrets."
        })
public final class RecoverInventory implements Callable<Integer> {

    @Parameters(index = "0", paramLabel = "<server.properties>", description = "The broker's configuration")
    private Path properties = Path.of("");

    @Parameters(index = "1", paramLabel = "<file>", description = "The file to write")
    private Path file = Path.of("");

    @Mixin
    private BrokerOptions options = new BrokerOptions();

    private final Console console;
    private final InstantSource clock;

    /** A command that writes to {@code console}. */
    public RecoverInventory(Console console, InstantSource clock) {
        this.console = console;
        this.clock = clock;
    }

    @Override
    public Integer call() throws IOException {
        try (StoppedBroker broker = StoppedBroker.lock(properties, options.config(properties, console))) {
            BrokerInventory inventory = broker.inventory(clock.millis(), console.err()::println);
            LocalFiles.write(file, RecoveryFile.INVENTORY, inventory);
            console.out()
                    .printf(
                            "%s describes %d logs%s of broker %d. Keep the broker stopped until the recovery is done.%n",
                            file,
                            inventory.logs().size(),
                            inventory.quorumLog() == null ? "" : " and the " + QuorumLog.NAME,
                            inventory.brokerId());
        }
        return 0;
    }
}
