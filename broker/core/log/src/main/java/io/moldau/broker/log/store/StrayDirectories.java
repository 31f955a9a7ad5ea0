package io.moldau.broker.log.store;

import io.moldau.broker.log.checkpoint.StrayAlias;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Changes partition directories in which the store has no log. Each change is durable on return. Blocks. */
public final class StrayDirectories {

    private StrayDirectories() {}

    /** Gives a directory an alias, and takes it from every stray that had it before. */
    public static void giveAlias(Disk disk, String directory, String alias) throws IOException {
        for (String other : disk.list("")) {
            if (LogSummary.isStray(other) && !other.equals(directory) && alias.equals(StrayAlias.read(disk, other))) {
                StrayAlias.remove(disk, other);
            }
        }
        StrayAlias.write(disk, directory, alias);
    }

    /** Renames a directory with the plain name of a partition to a stray. */
    public static void setAside(Disk disk, String directory, StrayNote note, RandomGenerator random)
            throws IOException {
        note.write(disk, directory);
        disk.rename(directory, PartitionDirectory.strayName(note.partition(), random));
        disk.syncDirectory("");
    }

    /** Deletes a stray. It is renamed first, so a crash leaves no part of it that looks whole, and a start ends the work. */
    public static void delete(Disk disk, String stray, TopicPartition partition, RandomGenerator random)
            throws IOException {
        String deleted = PartitionDirectory.deletedName(partition, random);
        disk.rename(stray, deleted);
        disk.syncDirectory("");
        DirectoryRun.deleteTree(disk, deleted);
    }
}
