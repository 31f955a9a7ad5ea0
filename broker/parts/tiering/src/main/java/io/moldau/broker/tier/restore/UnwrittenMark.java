package io.moldau.broker.tier.restore;

import io.moldau.broker.log.DirectoryWork;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.partition.EmptyLogGuard;
import io.moldau.config.TopicTiering;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps over a restart that an empty log belongs to a partition that has never had a record, so that its leader need not
 * wait for the store. The file is empty and never forced: its loss only costs a read of the manifest. On the
 * partition's loop.
 */
final class UnwrittenMark {
    static final String NAME = "moldau-unwritten";

    private final Log log;
    private final EmptyLogGuard continuity;
    private boolean read;
    private boolean present;

    UnwrittenMark(Log log, EmptyLogGuard continuity) {
        this.log = log;
        this.continuity = continuity;
    }

    /** Begins to read, create or delete the file; null if it says what the replica knows. */
    @Nullable
    CompletableFuture<?> step() {
        if (!log.dir().isOnline()) {
            return null;
        } else if (!read && log.endOffset() == 0) {
            read = true;
            return inDirectory((disk, directory) -> disk.exists(directory + "/" + NAME))
                    .thenCompose(exists -> {
                        onRead(exists);
                        // In the same step: the next duty may wait long for the store.
                        return Objects.requireNonNullElse(update(), CompletableFuture.completedFuture(true));
                    });
        }
        return update();
    }

    private @Nullable CompletableFuture<Boolean> update() {
        boolean wanted = continuity.past() == EmptyLogGuard.Past.UNWRITTEN
                && TopicTiering.of(log.config()).enabled();
        if (wanted == present || continuity.past() == EmptyLogGuard.Past.UNKNOWN) {
            return null;
        }
        present = wanted;
        return inDirectory((disk, directory) -> set(disk, directory + "/" + NAME, wanted));
    }

    private void onRead(boolean exists) {
        present = exists;
        // An older copy of the directory may have the file from before the first record.
        if (exists && !log.dir().wasAbsent()) {
            continuity.presumeUnwritten();
        }
    }

    private static boolean set(Disk disk, String path, boolean exists) throws IOException {
        if (exists) {
            try {
                disk.open(path, Disk.Access.WRITE).close();
            } catch (DiskFullException e) {
                return false;
            }
        } else {
            disk.delete(path);
        }
        return true;
    }

    private CompletableFuture<Boolean> inDirectory(DirectoryWork<Boolean> work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        log.inDirectory("noting the absence of records in", work, result -> done.complete(result != null && result));
        return done;
    }
}
