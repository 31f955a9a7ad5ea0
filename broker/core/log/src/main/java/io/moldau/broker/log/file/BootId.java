package io.moldau.broker.log.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The id that the kernel generates at each boot. */
public final class BootId {
    private static final Path KERNEL_FILE = Path.of("/proc/sys/kernel/random/boot_id");

    private BootId() {}

    /**
     * The running kernel's boot id.
     *
     * @param fallback used where the kernel has no such file. It has to be unique, so that a machine crash never
     *     looks like a process kill
     */
    public static String read(String fallback) {
        try {
            return Files.readString(KERNEL_FILE).strip();
        } catch (IOException e) {
            return fallback;
        }
    }
}
