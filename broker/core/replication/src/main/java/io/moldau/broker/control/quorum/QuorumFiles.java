package io.moldau.broker.control.quorum;

import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.Disk;
import io.moldau.config.HostPort;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.controller.store.raft.StoredQuorum;
import io.moldau.controller.store.raft.microraft.MicroRaftConsensus;
import io.moldau.protocol.wire.InvalidFrameException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and replaces the {@link QuorumLog} of a stopped broker. Every method blocks. */
public final class QuorumFiles {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumFiles.class);

    private QuorumFiles() {}

    /**
     * What the file holds; changes nothing.
     *
     * @return empty if no directory has the file
     * @throws IOException if it is damaged, or several directories have one
     */
    public static Optional<QuorumImage> read(List<Disk> logDirs) throws IOException {
        Disk disk = QuorumLog.locate(logDirs);
        return disk.exists(QuorumLog.NAME) ? Optional.of(replay(disk).image()) : Optional.empty();
    }

    /**
     * Makes a broker the only voter of a new quorum with the given tree. When the brokers start, the members of the
     * cluster's former quorum join this one, and the configured voters vote again. A crash leaves the former file or the
     * new one in place.
     *
     * @param address the broker's advertised inter-broker listener
     * @param nodes by path, with the cluster's id; missing parents are created, and ephemeral nodes left out
     * @param czxidFloor broker epochs continue far above this, the nodes' czxids and those of the former file
     * @param nowMs wall time; of two recovered quorums the later one wins
     * @return the name under which the former file is kept, in its directory; empty if there was none
     * @throws io.moldau.broker.log.disk.DirectoryLockedException if the broker runs
     * @throws IllegalArgumentException if the nodes lack the cluster's id, or a path is invalid
     */
    public static Optional<String> found(
            List<Disk> logDirs,
            int brokerId,
            HostPort address,
            Map<String, StoredNode> nodes,
            long czxidFloor,
            long nowMs)
            throws IOException {
        Disk disk = QuorumLog.locate(logDirs);
        disk.createDirectory("");
        DirectoryLock lock = disk.lock(QuorumLog.LOCK_NAME);
        try (lock;
                QuorumLog log = new QuorumLog(disk)) {
            return log.replace(former(disk).successor(brokerId, address, nodes, czxidFloor, nowMs));
        }
    }

    private static StoredQuorum former(Disk disk) {
        try {
            return replay(disk);
        } catch (IOException e) {
            LOG.warn("the former file tells nothing about the broker epochs: {}", e.getMessage());
            return new StoredQuorum();
        }
    }

    private static StoredQuorum replay(Disk disk) throws IOException {
        QuorumLog log = new QuorumLog(disk);
        try {
            return new StoredQuorum(log.read(), MicroRaftConsensus::commandOf);
        } catch (InvalidFrameException e) {
            throw new IOException(log + " cannot be read: " + e.getMessage(), e);
        }
    }
}
