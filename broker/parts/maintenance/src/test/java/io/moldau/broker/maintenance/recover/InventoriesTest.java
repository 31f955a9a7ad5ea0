package io.moldau.broker.maintenance.recover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.checkpoint.WitnessFile;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.message.OffsetCommitKey;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class InventoriesTest {

    private static final Uuid ID = new Uuid(1, 1);

    private final SimDisk disk = new SimDisk("logs");

    private void log(String directory, RecordBatch batch) throws IOException {
        batch.setPartitionLeaderEpoch(4);
        byte[] bytes = new byte[batch.sizeInBytes()];
        batch.buffer().get(batch.position(), bytes);
        disk.createDirectory(directory);
        disk.put(SegmentFiles.path(directory, 0, SegmentFiles.LOG), bytes);
        PartitionMetadataFile.write(disk, directory, ID);
    }

    @Test
    void anInventoryHasTheBrokerItsLogsAndTheirProducers() throws IOException {
        disk.createDirectory("");
        new MetaProperties(1001, "ours", null).write(disk);
        new WitnessFile(9, List.of("/config/brokers/1001"), Map.of(), List.of()).write(disk);
        disk.setTimeMs(77);
        log("orders-0", Batches.of(3, 0, 4_711, 0, 0));
        disk.put(SegmentFiles.path("orders-0", 3, SegmentFiles.SNAPSHOT), new byte[] {1, 2});
        log("orders-1." + "0".repeat(32) + "-stray", Batches.of(2, 0));
        log("orders-2." + "0".repeat(32) + "-delete", Batches.of(2, 0));
        disk.put(OffsetCheckpoint.CLEANER_OFFSETS, "0\n1\norders 0 2\n".getBytes(UTF_8));
        List<String> before = disk.paths();

        BrokerInventory inventory = Inventories.take(List.of(disk), -1, false, 0);

        assertThat(inventory)
                .returns(1001, BrokerInventory::brokerId)
                .returns("ours", BrokerInventory::clusterId)
                .returns(9L, BrokerInventory::witness)
                .returns(List.of("/config/brokers/1001"), BrokerInventory::settings)
                .returns(4_711L, BrokerInventory::highestProducerId);
        assertThat(inventory.logs()).extracting(InventoryLog::stray).containsExactly(false, true);
        long bytes = inventory.logs().get(0).bytes();
        assertThat(inventory.logs().get(0))
                .isEqualTo(new InventoryLog("orders", 0, ID, false, true, 77, 3, 4, 4, bytes, null));
        assertThat(disk.paths()).isEqualTo(before);
    }

    @Test
    void aCoordinatorsLogNamesItsFirstGroup() throws IOException {
        byte[] key = Versioned.write(new OffsetCommitKey("billing", "orders", 0), 1);
        log("__consumer_offsets-3", KeyedBatches.of(new String(key, UTF_8) + "=offset"));

        assertThat(Inventories.take(List.of(disk), 1, false, 0).logs())
                .extracting(InventoryLog::firstOwner)
                .containsExactly("billing");
    }

    @Test
    void directoriesOfAnotherBrokerOrClusterAreRefused() throws IOException {
        SimDisk second = new SimDisk("more");
        disk.createDirectory("");
        second.createDirectory("");
        assertThatThrownBy(() -> Inventories.take(List.of(disk), -1, false, 0))
                .hasMessageContaining("neither broker.id");

        new MetaProperties(1, "ours", null).write(disk);
        new MetaProperties(1, "theirs", null).write(second);
        assertThatThrownBy(() -> Inventories.take(List.of(disk), 2, false, 0))
                .hasMessageContaining("belongs to broker 1");
        assertThatThrownBy(() -> Inventories.take(List.of(disk, second), 1, false, 0))
                .hasMessageContaining("more belongs to cluster theirs");
    }

    @Test
    void aLogThatContinuesInTheBucketIsTieredWithoutAWitness() throws IOException {
        log("orders-0", Batches.of(2, 0));
        log("plain-0", Batches.of(2, 0));
        new TierFile(0, 1).write(disk, "orders-0");

        assertThat(Inventories.take(List.of(disk), 1, false, 0).tiered()).containsExactly("orders");
    }
}
