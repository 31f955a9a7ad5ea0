package io.moldau.controller.store.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.protocol.wire.Uuid;
import java.util.zip.CRC32C;

/**
 * The id of a recovered quorum, which tells whose place it takes. Every message and every log has the quorum's id, and
 * brokers that know nothing of recoveries take it for a random one.
 *
 * <pre>
 * id = marker:48 hash(cluster id):32 foundedMs:48
 * </pre>
 */
final class QuorumLineage {
    /** "MQREC" and the version of the format. */
    private static final long MARKER = 0x4d5152454301L;

    private static final long TIME_MASK = (1L << 48) - 1;

    private QuorumLineage() {}

    static Uuid quorumId(String clusterId, long foundedMs) {
        CRC32C crc = new CRC32C();
        crc.update(clusterId.getBytes(UTF_8));
        return new Uuid(MARKER << 16 | crc.getValue() >>> 16, crc.getValue() << 48 | (foundedMs & TIME_MASK));
    }

    /** The wall time of the recovery; 0 for a quorum that has formed from empty disks. */
    static long foundedMs(Uuid quorumId) {
        return quorumId.mostSignificantBits() >>> 16 == MARKER ? quorumId.leastSignificantBits() & TIME_MASK : 0;
    }

    static boolean isRecovered(Uuid quorumId) {
        return foundedMs(quorumId) > 0;
    }

    static boolean isLater(Uuid quorumId, Uuid than) {
        return foundedMs(quorumId) > foundedMs(than);
    }

    static boolean isOfCluster(Uuid quorumId, String clusterId) {
        return quorumId.equals(quorumId(clusterId, foundedMs(quorumId)));
    }
}
