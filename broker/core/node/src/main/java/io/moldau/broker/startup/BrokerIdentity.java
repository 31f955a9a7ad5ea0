package io.moldau.broker.startup;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker and the cluster to which the log directories belong, read from their {@code meta.properties}. One
 * directory that cannot be read does not keep the broker from starting: the store takes it offline. Blocks: for
 * background threads.
 *
 * @param brokerId −1 if neither the configuration nor a directory names one
 * @param directories the directories that can be read, with their files, if any
 */
public record BrokerIdentity(int brokerId, Map<Disk, Optional<MetaProperties>> directories) {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerIdentity.class);
    private static final int UNKNOWN = -1;

    /**
     * Reads all directories, and creates the missing ones.
     *
     * @param configuredId from the configuration, or −1
     * @param clusterId of the metadata store; null while that is unknown
     * @throws StartupException if a directory belongs to another broker or cluster, if none can be read, or if the
     *     broker's id may be in one that cannot; with the remedies
     */
    public static BrokerIdentity read(List<Disk> disks, int configuredId, @Nullable String clusterId) {
        Map<Disk, Optional<MetaProperties>> directories = new LinkedHashMap<>();
        List<String> failures = new ArrayList<>();
        int brokerId = configuredId;
        for (Disk disk : disks) {
            try {
                disk.createDirectory("");
                Optional<MetaProperties> found = Optional.ofNullable(MetaProperties.read(disk));
                directories.put(disk, found);
                if (found.isPresent()) {
                    requireCluster(disk, found.get(), clusterId);
                    brokerId = requireBroker(disk, found.get(), brokerId);
                }
            } catch (MalformedFileException e) {
                throw new StartupException(disk.name() + "/" + e.getMessage(), e);
            } catch (IOException e) {
                LOG.error("cannot read {}/{}: {}", disk.name(), MetaProperties.NAME, e.toString());
                failures.add(disk.name() + ": " + e);
            }
        }
        List<String> unreadable = disks.stream()
                .filter(disk -> !directories.containsKey(disk))
                .map(Disk::name)
                .toList();
        if (directories.isEmpty()) {
            // They may be readable again when the logs are opened, and belong to another cluster.
            throw new StartupException("no log directory can be used: " + String.join("; ", failures));
        } else if (brokerId == UNKNOWN && !unreadable.isEmpty()) {
            throw new StartupException("the id of this broker may be in " + unreadable
                    + ", which cannot be read: set broker.id, or repair the directory");
        }
        return new BrokerIdentity(brokerId, directories);
    }

    private static void requireCluster(Disk disk, MetaProperties found, @Nullable String clusterId) {
        String owner = found.clusterId();
        if (owner != null && clusterId != null && !owner.equals(clusterId)) {
            throw new StartupException("%s belongs to cluster %s, but the metadata store has cluster %s."
                            .formatted(disk.name(), owner, clusterId)
                    + " Either zookeeper.connect or quorum.voters is wrong:"
                    + " correct it. Or the store has lost that cluster: moldau recover rebuilds it in an empty store."
                    + " To join the other cluster instead, give this broker an empty directory");
        }
    }

    private static int requireBroker(Disk disk, MetaProperties found, int brokerId) {
        if (found.brokerId() != UNKNOWN && brokerId != UNKNOWN && found.brokerId() != brokerId) {
            throw new StartupException("%s belongs to broker %d, but this is broker %d: correct broker.id or log.dirs"
                    .formatted(disk.name(), found.brokerId(), brokerId));
        }
        return brokerId == UNKNOWN ? found.brokerId() : brokerId;
    }

    /** The cluster that the directories name; null if none does. */
    @Nullable
    public String clusterId() {
        return directories.values().stream()
                .flatMap(found -> found.map(MetaProperties::clusterId).stream())
                .findFirst()
                .orElse(null);
    }

    /** Writes the final broker id and the cluster id to every directory that can be read. */
    public void claim(int finalBrokerId, String clusterId) {
        directories.forEach((disk, found) -> {
            String directoryId = found.map(MetaProperties::directoryId).orElse(null);
            MetaProperties wanted = new MetaProperties(finalBrokerId, clusterId, directoryId);
            if (!found.equals(Optional.of(wanted))) {
                try {
                    if (found.isEmpty() && disk.exists(ShutdownMarker.BOOT_NAME)) {
                        // As after rm -r *, which leaves the hidden files that vouch for the logs.
                        ShutdownMarker.markLostWrites(disk);
                    }
                    wanted.write(disk);
                } catch (IOException e) {
                    LOG.warn("cannot write {}/{}: {}", disk.name(), MetaProperties.NAME, e.toString());
                }
            }
        });
    }
}
