package io.moldau.broker.coordinator.group.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class TombstonesTest implements Journal<GroupRecord> {

    private final List<Integer> batches = new ArrayList<>();
    private final List<Consumer<ErrorCode>> unanswered = new ArrayList<>();
    private final Reply<ErrorCode> replicated = new Reply<>();
    private boolean refusesSecond;

    @Override
    public void appendInTransaction(
            TransactionalProducer producer, List<GroupRecord> records, Consumer<ErrorCode> replicated) {
        throw new AssertionError("not in a transaction");
    }

    @Override
    public void append(List<GroupRecord> records, Consumer<ErrorCode> callback) {
        batches.add(records.size());
        if (refusesSecond && batches.size() == 2) {
            callback.accept(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        } else {
            unanswered.add(callback);
        }
    }

    @Override
    public int leaderEpoch() {
        return 0;
    }

    @Override
    public void awaitReplicated(Consumer<ErrorCode> callback) {
        throw new AssertionError("not expected");
    }

    private static List<GroupRecord> records(int count) {
        List<GroupRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(new OffsetTombstone("g", "t", i));
        }
        return records;
    }

    @Test
    void manyTombstonesAreAppendedInBatches() {
        Tombstones.append(this, records(2 * Tombstones.BATCH + 1), replicated);
        assertThat(batches).containsExactly(Tombstones.BATCH, Tombstones.BATCH, 1);
        unanswered.subList(0, 2).forEach(callback -> callback.accept(ErrorCode.NONE));
        assertThat(replicated.isReceived()).isFalse();
        unanswered.get(2).accept(ErrorCode.NONE);
        assertThat(replicated.get()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void noBatchFollowsARefusedOne() {
        refusesSecond = true;
        Tombstones.append(this, records(3 * Tombstones.BATCH), replicated);
        assertThat(batches).hasSize(2);
        unanswered.get(0).accept(ErrorCode.NONE);
        assertThat(replicated.get()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void anEmptyListIsCompleteAtOnce() {
        Tombstones.append(this, List.of(), replicated);
        assertThat(batches).isEmpty();
        assertThat(replicated.get()).isEqualTo(ErrorCode.NONE);
    }
}
