package io.moldau.broker.maintenance.recover;

import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.wire.Uuid;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A log on a broker. */
record Copy(int broker, InventoryLog log) {

    /**
     * Orders logs of one partition as unclean recovery does: by the epoch of the last batch, then by the end. Retention
     * deletes only committed records, so the end of a log without batches counts whatever their epoch was.
     */
    static Comparator<Copy> byLength(List<Copy> compared) {
        int newest = compared.stream().map(copy -> copy.log.lastEpoch()).reduce(-1, Math::max);
        return Comparator.comparingInt((Copy copy) -> copy.log.lastEpoch() < 0 ? newest : copy.log.lastEpoch())
                .thenComparingLong(copy -> copy.log.endOffset())
                .thenComparingInt(copy -> copy.log.lastEpoch());
    }

    /** Whether this may be a log of that topic: brokers before Kafka 2.8 store no id. */
    boolean isOf(Uuid topicId) {
        return log.topicId().equals(topicId) || log.topicId().equals(Uuid.ZERO);
    }

    static Set<Integer> brokers(List<Copy> copies) {
        return copies.stream().map(Copy::broker).collect(Collectors.toCollection(TreeSet::new));
    }
}
