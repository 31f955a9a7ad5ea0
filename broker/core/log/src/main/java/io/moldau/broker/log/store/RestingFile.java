package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogFingerprint;
import io.moldau.broker.log.RestingLog;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.wire.Uuid;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file from which a start takes the logs at rest, in place of opening them. It is only a cache: an entry counts while
 * the names, sizes and times of its log's files are the same, and the machine has not crashed. Blocks.
 *
 * <p>The file is a series of blocks: length, CRC-32C, and then the version and the entries.
 */
final class RestingFile {
    static final String NAME = ".moldau_resting";

    private static final Logger LOG = LoggerFactory.getLogger(RestingFile.class);
    private static final int LOGS_PER_BLOCK = 1_000;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    @SuppressWarnings("ArrayRecordComponent") // entries are never compared
    record Entry(Uuid topicId, long fingerprint, byte[] packed) {}

    private RestingFile() {}

    /** The entries by the names of their directories, up to the first damaged block. */
    static Map<String, Entry> read(Disk disk) {
        Map<String, Entry> entries = new HashMap<>();
        try (DiskFile file = disk.open(NAME, Disk.Access.READ)) {
            long size = file.size();
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            for (long at = 0; file.read(header.clear(), at) == HEADER_BYTES; at += HEADER_BYTES + header.getInt(0)) {
                byte[] block = new byte[(int) Math.max(0, Math.min(header.getInt(0), size - at))];
                file.read(ByteBuffer.wrap(block), at + HEADER_BYTES);
                if (block.length == 0
                        || checksum(block) != header.getInt(Integer.BYTES)
                        || block[0] != RestingLog.VERSION) {
                    throw new IOException("the block at byte " + at + " is damaged, or of another release");
                }
                var in = new DataInputStream(new ByteArrayInputStream(block, 1, block.length - 1));
                while (in.available() > 0) {
                    entries.put(
                            in.readUTF(),
                            new Entry(Uuid.parse(in.readUTF()), in.readLong(), in.readNBytes(in.readInt())));
                }
            }
        } catch (FileNotFoundException e) {
            LOG.debug("{} has no {}", disk.name(), NAME);
        } catch (IOException e) {
            LOG.warn(
                    "{} in {} cannot be read to its end, so more logs are opened: {}",
                    NAME,
                    disk.name(),
                    e.getMessage());
        }
        return entries;
    }

    /** Replaces the file with those of a directory's logs that rest. They may wake meanwhile. A failure only costs time. */
    static void write(LogDir dir, List<Log> logs) {
        Disk disk = dir.disk();
        try {
            disk.delete(NAME + WholeFile.TEMPORARY);
            try (DiskFile file = disk.open(NAME + WholeFile.TEMPORARY, Disk.Access.WRITE)) {
                long at = 0;
                for (int from = 0; from < logs.size(); from += LOGS_PER_BLOCK) {
                    byte[] block = block(dir, logs.subList(from, Math.min(logs.size(), from + LOGS_PER_BLOCK)));
                    file.write(
                            ByteBuffer.allocate(HEADER_BYTES + block.length)
                                    .putInt(block.length)
                                    .putInt(checksum(block))
                                    .put(block)
                                    .flip(),
                            at);
                    at += HEADER_BYTES + block.length;
                }
            }
            disk.rename(NAME + WholeFile.TEMPORARY, NAME);
        } catch (IOException e) {
            LOG.warn("cannot write {} in {}, so the next start opens more logs: {}", NAME, dir, e.toString());
            discardDraft(disk);
        }
    }

    /** It may have taken the last free bytes, which the checkpoints need. */
    private static void discardDraft(Disk disk) {
        try {
            disk.delete(NAME + WholeFile.TEMPORARY);
        } catch (IOException e) {
            LOG.warn("cannot delete the draft of {} in {}: {}", NAME, disk.name(), e.toString());
        }
    }

    private static byte[] block(LogDir dir, List<Log> logs) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeByte(RestingLog.VERSION);
        for (Log log : logs) {
            RestingLog rest = log.resting();
            Uuid topicId = log.topicId();
            String directory = PartitionDirectory.nameOf(log.partition());
            if (rest == null
                    || topicId == null
                    || log.dir() != dir
                    || dir.shortLogs().contains(log.partition())) {
                continue;
            }
            long fingerprint = rest.fingerprint(dir.disk(), directory);
            if (fingerprint != LogFingerprint.NONE) {
                out.writeUTF(directory);
                out.writeUTF(topicId.toString());
                out.writeLong(fingerprint);
                out.writeInt(rest.packed().length);
                out.write(rest.packed());
            }
        }
        return bytes.toByteArray();
    }

    private static int checksum(byte[] block) {
        var checksum = new CRC32C();
        checksum.update(block);
        return (int) checksum.getValue();
    }

    static void delete(Disk disk) throws IOException {
        if (disk.exists(NAME)) {
            disk.delete(NAME);
            disk.syncDirectory("");
        }
    }
}
