package io.moldau.cli.recover;

import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.cli.common.Failure;
import io.moldau.config.file.TextFile;
import io.moldau.protocol.wire.Message;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Reads the files that an operator names, and writes those with secrets. */
final class LocalFiles {

    /** Reading takes twice the size of a file. */
    private static final int MAX_BYTES =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 3);

    private LocalFiles() {}

    static byte[] read(Path file) {
        return TextFile.bytes(file, MAX_BYTES);
    }

    /**
     * Writes a file that only its owner may read; whole or not at all, and durable on return.
     *
     * @throws Failure if a file of another kind has this name
     */
    static <M extends Message> void write(Path file, RecoveryFile<M> kind, M content) {
        Path directory = Objects.requireNonNullElse(file.toAbsolutePath().getParent(), file);
        try {
            if (Files.exists(file) && !(Files.isRegularFile(file) && isReplaceable(read(file), kind))) {
                throw new Failure(file + " exists and is something else: choose another name");
            }
            Path draft = Files.createTempFile(directory, ".moldau", ".tmp");
            try {
                Files.write(draft, kind.encode(content), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(draft);
            }
            FileDisk.at(directory).syncDirectory("");
        } catch (IOException e) {
            throw new Failure("cannot write " + file + ": " + reason(e), e);
        }
    }

    private static boolean isReplaceable(byte[] existing, RecoveryFile<?> kind) {
        return existing.length == 0 || kind.matches(existing);
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        return e instanceof NoSuchFileException ? "its directory does not exist" : String.valueOf(e.getMessage());
    }
}
