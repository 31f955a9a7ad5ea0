package io.moldau.cli.recover;

import io.moldau.broker.control.quorum.QuorumFiles;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.log.checkpoint.DirectoriesFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.DirectoryLockedException;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.recover.Inventories;
import io.moldau.broker.maintenance.recover.RecoveryException;
import io.moldau.cli.common.Failure;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.protocol.message.BrokerInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The log directories of a broker on this machine. The broker cannot start until this is closed. */
final class StoppedBroker implements AutoCloseable {

    private static final String LOCK = ".lock";

    private final Path file;
    private final BrokerConfig config;
    private final List<Disk> disks = new ArrayList<>();
    private final List<DirectoryLock> locks = new ArrayList<>();

    private StoppedBroker(Path file, BrokerConfig config) {
        this.file = file;
        this.config = config;
    }

    /** @throws Failure if the broker runs */
    static StoppedBroker lock(Path file, BrokerConfig config) throws IOException {
        StoppedBroker broker = new StoppedBroker(file, config);
        try {
            for (String directory : config.storage().directories()) {
                broker.lock(FileDisk.at(Path.of(directory)));
            }
            return broker;
        } catch (DirectoryLockedException e) {
            broker.close();
            throw new Failure(file + ": " + e.getMessage() + ". Stop the broker, and give each file once", e);
        }
    }

    private void lock(Disk disk) throws IOException {
        disks.add(disk);
        if (!Files.isWritable(Path.of(disk.name()))) {
            return; // a failed disk is often mounted read-only, and no broker can run on it
        }
        if (disk.exists(LOCK)) {
            locks.add(disk.lock(LOCK));
        }
        // A broker that waits for its quorum has only this lock, which the writer of a new log takes again.
        if (disk.exists(QuorumLog.LOCK_NAME)) {
            disk.lock(QuorumLog.LOCK_NAME).close();
        }
    }

    Path file() {
        return file;
    }

    BrokerConfig config() {
        return config;
    }

    List<Disk> disks() {
        return disks;
    }

    /** @param warnings receives a line for each directory or log of the quorum that cannot be used */
    BrokerInventory inventory(long nowMs, Consumer<String> warnings) throws IOException {
        List<Disk> existing = new ArrayList<>();
        for (Disk disk : disks) {
            if (disk.isDirectory("")) {
                existing.add(disk);
            } else {
                warnings.accept(file + ": there is no directory " + disk.name() + "; it counts as lost");
            }
        }
        requireAllDirectories(existing);
        BrokerInventory inventory;
        try {
            inventory = Inventories.take(existing, config.brokerId(), config.isQuorumOnly(), nowMs);
        } catch (RecoveryException e) {
            throw new Failure(file + ": " + e.getMessage(), e);
        }
        try {
            return !config.quorum().enabled()
                    ? inventory
                    : quorumLog().map(log -> Inventories.with(inventory, log)).orElse(inventory);
        } catch (IOException e) {
            warnings.accept(file + ": " + e.getMessage() + "; this log of the quorum is not used");
            return inventory;
        }
    }

    /** Without a directory the plan would lack the partitions that only it has, and nothing would show it. */
    private void requireAllDirectories(List<Disk> existing) throws IOException {
        List<DirectoriesFile> files = new ArrayList<>();
        for (Disk disk : existing) {
            try {
                Optional.ofNullable(DirectoriesFile.read(disk)).ifPresent(files::add);
            } catch (MalformedFileException e) {
                throw new Failure(disk.name() + "/" + e.getMessage(), e);
            }
        }
        Set<String> absent =
                DirectoriesFile.absent(files, existing.stream().map(Disk::name).toList());
        if (!absent.isEmpty()) {
            throw new Failure(
                    "%s: this broker has also used %s. Mount it and list it in log.dirs; if it is lost for good, delete %s in the other log directories"
                            .formatted(file, String.join(", ", absent), DirectoriesFile.NAME));
        }
    }

    /** Empty on an observer, and after the loss of the disk. */
    Optional<QuorumImage> quorumLog() throws IOException {
        return QuorumFiles.read(disks).filter(log -> log.clusterId().isPresent());
    }

    @Override
    public void close() throws IOException {
        for (DirectoryLock lock : locks) {
            lock.close();
        }
    }
}
