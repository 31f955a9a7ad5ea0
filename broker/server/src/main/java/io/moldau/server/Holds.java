package io.moldau.server;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Names what a broker's process has to itself when it registers: its locked log directories and its bound ports. No
 * other live process has one of the same names, not even on a clone of the machine, whose kernel has another boot id.
 */
final class Holds {

    private static final Path NETWORK_NAMESPACE = Path.of("/proc/self/ns/net");

    private Holds() {}

    /** One token for each thing, and at least one. Blocks. */
    static List<String> of(BrokerConfig config, String bootId) {
        List<String> held = new ArrayList<>();
        held.add("process " + UUID.randomUUID());
        for (String directory : config.storage().directories()) {
            fileKey(Path.of(directory)).ifPresent(key -> held.add(bootId + " directory " + key));
        }
        fileKey(NETWORK_NAMESPACE).ifPresent(namespace -> {
            for (Endpoint listener : config.network().listeners()) {
                if (listener.port() != 0) {
                    held.add(bootId + " port " + namespace + " " + listener.hostAndPort());
                }
            }
        });
        if (config.usesZooKeeper() && config.zooKeeper().embedded()) {
            // The server's lock admits one process, also after a reboot; a clone has a server of its own.
            held.add("embedded ZooKeeper");
        }
        return held.stream()
                .map(name -> UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)))
                .map(hash -> Long.toHexString(hash.getMostSignificantBits()))
                .toList();
    }

    /** The device and inode; empty for a file that is missing, or where the system has none. */
    private static Optional<Object> fileKey(Path file) {
        try {
            return Optional.ofNullable(
                    Files.readAttributes(file, BasicFileAttributes.class).fileKey());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
