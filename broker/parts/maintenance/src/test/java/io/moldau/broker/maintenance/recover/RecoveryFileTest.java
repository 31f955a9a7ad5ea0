package io.moldau.broker.maintenance.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.BrokerInventory.InventoryLevel;
import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.message.MetadataBackup;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class RecoveryFileTest {

    private static final byte[] BACKUP_V0 = Base64.getMimeDecoder().decode("""
            TW9sZGF1IGJhY2t1cAoAAAAAAYvP5WgAAw8vYnJva2Vycy9zZXFpZAEAAAADAAwvY2x1c3Rlci9pZBx7InZlcnNpb24iOiIxIiwi
            aWQiOiJvdXJzIn0AAAAAAAA2ddD8
            """);

    private static final byte[] INVENTORY_V0 = Base64.getMimeDecoder().decode("""
            TW9sZGF1IGludmVudG9yeQoAAAAAAAEFb3VycwAAAYvP5WgAAAAAAAAAAAkBAAAAAAAAAAcCB29yZGVycwAAAAIAAAAAAAAAAQAA
            AAAAAAACAAEAAAAAAAAABQAAAAAAAABkAAAAAwAAAAQAAAAAAAADhAAAAQAAAAAAAAAAAAAAAgAAAAAAAAAyAAAAAAAAAChhTW9s
            ZGF1IGJhY2t1cAoAAAAAAYvP5WgAAw8vYnJva2Vycy9zZXFpZAEAAAADAAwvY2x1c3Rlci9pZBx7InZlcnNpb24iOiIxIiwiaWQi
            OiJvdXJzIn0AAAAAAAA2ddD8AABRQaQe
            """);

    @Test
    void aStoredBackupIsRead() {
        MetadataBackup backup = RecoveryFile.BACKUP.decode("sample", BACKUP_V0);

        assertThat(backup.takenMs()).isEqualTo(1_700_000_000_000L);
        assertThat(TreeCorrection.clusterIdOf(RecoveryFile.treeOf(backup))).contains("ours");
        assertThat(RecoveryFile.treeOf(backup).get(StorePaths.BROKER_SEQUENCE)).returns(3, StoredNode::version);
        assertThat(RecoveryFile.BACKUP.encode(backup)).isEqualTo(BACKUP_V0);
    }

    @Test
    void aStoredInventoryIsRead() {
        BrokerInventory inventory = RecoveryFile.INVENTORY.decode("sample", INVENTORY_V0);

        assertThat(inventory.logs())
                .containsExactly(new InventoryLog("orders", 2, new Uuid(1, 2), false, true, 5, 100, 3, 4, 900, null));
        assertThat(Inventories.quorumLogOf(inventory).flatMap(QuorumImage::clusterId))
                .contains("ours");
        assertThat(RecoveryFile.INVENTORY.encode(inventory)).isEqualTo(INVENTORY_V0);
    }

    @Test
    void aStoredInventoryOfAMereVoterIsRead() {
        byte[] file = Base64.getDecoder()
                .decode("TW9sZGF1IGludmVudG9yeQoAAAAAAAcAAAAAAAAAAAD//////////wH//////////wH/AQIBAS+/kvk=");

        assertThat(RecoveryFile.INVENTORY.decode("sample", file).quorumOnly()).isTrue();
        assertThat(RecoveryFile.INVENTORY.decode("sample", INVENTORY_V0).quorumOnly())
                .isFalse();
    }

    @Test
    void everyChangedByteAndEveryMissingEndIsNoticed() {
        for (int i = 0; i < BACKUP_V0.length; i++) {
            byte[] changed = BACKUP_V0.clone();
            changed[i] ^= 1;
            for (byte[] file : List.of(changed, Arrays.copyOf(BACKUP_V0, i))) {
                assertThatThrownBy(() -> RecoveryFile.BACKUP.decode("f", file))
                        .isInstanceOf(RecoveryException.class)
                        .hasMessageMatching("f is (damaged|no backup).*");
            }
        }
    }

    @Test
    void aLaterVersionIsRefused() {
        ByteBuffer file = ByteBuffer.wrap(BACKUP_V0.clone()).putShort("Moldau backup\n".length(), (short) 1);
        CRC32C crc = new CRC32C();
        crc.update(file.array(), 0, BACKUP_V0.length - Integer.BYTES);
        file.putInt(BACKUP_V0.length - Integer.BYTES, (int) crc.getValue());

        assertThatThrownBy(() -> RecoveryFile.BACKUP.decode("f", file.array())).hasMessageContaining("has version 1");
    }

    @Test
    void aBackupLeavesOutRegistrationsAndNotifications() {
        Map<String, StoredNode> tree = Map.of(
                StorePaths.broker(1),
                new StoredNode(StoreOp.NO_DATA, 0, 1, 1, 42),
                StorePaths.CONFIG_CHANGES,
                StoreTree.node(StoreOp.NO_DATA, 0),
                StorePaths.CONFIG_CHANGES + "/config_change_0000000001",
                StoreTree.node(StoreOp.NO_DATA, 0));

        assertThat(RecoveryFile.treeOf(RecoveryFile.backupOf(tree, 0))).containsOnlyKeys(StorePaths.CONFIG_CHANGES);
    }

    /** A restore would give such a node an empty parent, with which no broker starts. */
    @Test
    void aBackupLeavesOutTheNodesBelowThatOfAMigration() {
        StoredNode empty = StoreTree.node(StoreOp.NO_DATA, 0);
        Map<String, StoredNode> tree = Map.of(StorePaths.MIGRATION, empty, StorePaths.MIGRATION + "/czxid", empty);

        assertThat(RecoveryFile.treeOf(RecoveryFile.backupOf(tree, 0))).isEmpty();
    }

    @Test
    void aStoredInventoryHasLevelsAndTieredTopics() {
        byte[] sample = Base64.getDecoder()
                .decode("TW9sZGF1IGludmVudG9yeQoAAAAAAAEFb3VycwAAAAAAAAAAAAAAAAAAAAkBAAAA"
                        + "AAAAAAcB/wIAFAIOc2hhcmUudmVyc2lvbgAAAAEAAQgCB29yZGVycxkRwwE=");
        BrokerInventory inventory = RecoveryFile.INVENTORY.decode("sample", sample);

        assertThat(inventory.levels()).containsExactly(new InventoryLevel("share.version", 1));
        assertThat(inventory.tiered()).containsExactly("orders");
        assertThat(RecoveryFile.INVENTORY.encode(inventory)).isEqualTo(sample);
    }
}
