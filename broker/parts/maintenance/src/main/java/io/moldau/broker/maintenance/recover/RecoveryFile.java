package io.moldau.broker.maintenance.recover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.MetadataBackup;
import io.moldau.protocol.message.MetadataBackup.BackupNode;
import io.moldau.protocol.wire.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The format of the files that operators keep and carry: a line that names the kind, a version of two bytes, the
 * message, and a CRC-32C of all that. Immutable.
 */
public final class RecoveryFile<M extends Message> {

    public static final RecoveryFile<MetadataBackup> BACKUP = new RecoveryFile<>("backup", MetadataBackup::read);
    public static final RecoveryFile<BrokerInventory> INVENTORY =
            new RecoveryFile<>("inventory", BrokerInventory::read);

    private static final int VERSION = 0;

    private final String kind;
    private final byte[] heading;
    private final Versioned.Reader<M> reader;

    private RecoveryFile(String kind, Versioned.Reader<M> reader) {
        this.kind = kind;
        this.heading = ("Moldau " + kind + "\n").getBytes(US_ASCII);
        this.reader = reader;
    }

    /** The backup of a store's nodes, taken at a wall time in milliseconds. */
    public static MetadataBackup backupOf(Map<String, StoredNode> tree, long nowMs) {
        List<BackupNode> nodes = new ArrayList<>();
        StoreTree.portable(tree).forEach((path, node) -> nodes.add(new BackupNode(path, node.data(), node.version())));
        return new MetadataBackup(nowMs, nodes);
    }

    /** The nodes of a backup by path, in a new map. */
    public static NavigableMap<String, StoredNode> treeOf(MetadataBackup backup) {
        NavigableMap<String, StoredNode> tree = new TreeMap<>();
        backup.nodes().forEach(node -> tree.put(node.path(), StoreTree.node(node.data(), node.version())));
        return tree;
    }

    /** Whether a file begins like one of this kind; it may still be damaged. */
    public boolean matches(byte[] file) {
        return file.length >= heading.length && Arrays.equals(file, 0, heading.length, heading, 0, heading.length);
    }

    public byte[] encode(M content) {
        byte[] message = Versioned.write(content, VERSION);
        ByteBuffer file = ByteBuffer.allocate(heading.length + message.length + Integer.BYTES);
        file.put(heading).put(message);
        return file.putInt(checksum(file.array())).array();
    }

    /**
     * The content of a file.
     *
     * @param name for messages
     * @throws RecoveryException if the file is of another kind or a later version, or damaged
     */
    public M decode(String name, byte[] file) {
        if (!matches(file)) {
            throw new RecoveryException(name + " is no " + kind + " that Moldau wrote");
        }
        int length = file.length - heading.length - Integer.BYTES;
        if (length < Short.BYTES || ByteBuffer.wrap(file).getInt(file.length - Integer.BYTES) != checksum(file)) {
            throw new RecoveryException(name + " is damaged or incomplete: its checksum does not match");
        }
        ByteBuffer message = ByteBuffer.wrap(file, heading.length, length).slice();
        if (Versioned.version(message) != VERSION) {
            throw new RecoveryException(
                    name + " has version " + Versioned.version(message) + ": use the release that wrote it");
        }
        try {
            return Versioned.read(message, reader);
        } catch (IllegalArgumentException e) {
            throw new RecoveryException(name + " is " + e.getMessage(), e);
        }
    }

    private static int checksum(byte[] file) {
        CRC32C crc = new CRC32C();
        crc.update(file, 0, file.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
