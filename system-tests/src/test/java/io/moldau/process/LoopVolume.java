package io.moldau.process;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * An ext4 file system on a loop device, whose power can be cut: it keeps what has reached the device, and loses its
 * page cache. Needs Linux, root and e2fsprogs. Used by one thread.
 */
public final class LoopVolume implements AutoCloseable {
    private final String directory;
    private final String image;

    /** Whether the tests may create loop devices and file systems on this machine. */
    public static boolean isAvailable() {
        return Files.isWritable(Path.of("/dev/loop-control")) && NativeCommand.succeeds("mkfs.ext4", "-V");
    }

    /** Mounts an empty file system on a new directory; its image is a file beside the directory. */
    public LoopVolume(Path mountPoint) {
        directory = mountPoint.toString();
        image = directory + ".img";
        run("mkdir", "-p", directory);
        run("mkfs.ext4", "-q", "-b", "4096", image, "256M");
        mount();
        run("rmdir", directory + "/lost+found");
        run("sync", "--file-system", directory);
    }

    /**
     * Cuts the power and restores it; no process may use the volume. Unmounting writes the page cache, so a copy from
     * before is mounted.
     */
    public void losePower() {
        run("cp", "--sparse=always", image, image + ".cut");
        run("umount", directory);
        run("mv", image + ".cut", image);
        mount();
    }

    @Override
    public void close() {
        run("umount", directory);
        run("rm", image);
    }

    /**
     * The file system writes nothing of its own accord, not even a file that is renamed: the device is quiet during a
     * copy.
     */
    private void mount() {
        run("mount", "-o", "loop,commit=600,noauto_da_alloc,noinit_itable", image, directory);
    }

    private static void run(String... command) {
        NativeCommand.output(Map.of(), command);
    }
}
