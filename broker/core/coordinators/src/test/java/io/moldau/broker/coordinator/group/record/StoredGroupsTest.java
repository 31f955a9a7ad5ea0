package io.moldau.broker.coordinator.group.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.protocol.api.EqualHashes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StoredGroupsTest {

    private final StoredGroups state = new StoredGroups();

    private static OffsetCommitted committed(String group, String topic, int partition, long offset) {
        return new OffsetCommitted(group, topic, partition, new CommittedOffset(offset, -1, "", 0, -1));
    }

    private void replay(GroupRecord... records) {
        List.of(records).forEach(state::replay);
    }

    @Test
    void theLatestOffsetIsValid() {
        replay(committed("g", "t", 0, 1), committed("g", "t", 1, 5), committed("g", "t", 0, 2));
        assertThat(state.offsets("g").get("t", 0))
                .extracting(CommittedOffset::offset)
                .isEqualTo(2L);
        assertThat(state.offsets("g").topic("t")).hasSize(2);
        replay(new OffsetTombstone("g", "t", 0));
        assertThat(state.offsets("g").get("t", 0)).isNull();
        assertThat(state.contains("g")).isTrue();
        replay(new OffsetTombstone("g", "t", 1));
        assertThat(state.contains("g")).isFalse();
        assertThat(state.groupIds()).isEmpty();
    }

    @Test
    void ofTwoTransactionsTheLaterRecordIsValid() {
        state.replayPending(1, committed("g", "t", 0, 5));
        state.replayPending(2, committed("g", "t", 0, 9));
        state.endTransaction(1, true);
        assertThat(state.isUnstable("g", "t", 0)).isTrue();
        state.endTransaction(2, true);
        assertThat(state.offsets("g").get("t", 0))
                .extracting(CommittedOffset::offset)
                .isEqualTo(9L);
    }

    /** Clients choose the names of groups. */
    @Test
    @Timeout(300) // takes longer in a hash table that compares them all
    void offsetsOfTransactionsWithEqualHashesAreAsFastAsOthers() {
        List<String> names = EqualHashes.names(1 << 17);
        names.forEach(name -> state.replayPending(1, committed(name, "t", 0, 5)));
        assertThat(names).allMatch(name -> state.isUnstable(name, "t", 0));
    }

    @Test
    void tombstonesOfUnknownKeysHaveNoEffect() {
        replay(new OffsetTombstone("g", "t", 0), new GroupTombstone("g"));
        replay(committed("g", "t", 0, 1), new OffsetTombstone("g", "t", 9), new OffsetTombstone("g", "u", 0));
        assertThat(state.offsets("g").topics()).containsOnlyKeys("t");
    }

    @Test
    void aGroupExistsUntilItsGenerationAndItsOffsetsAreDeleted() {
        StoredGroup stored = new StoredGroup("consumer", 1, null, null, 0, List.of());
        replay(new GroupStored("g", stored), committed("g", "t", 0, 1));
        assertThat(state.group("g")).isEqualTo(stored);
        replay(new GroupTombstone("g"));
        assertThat(state.group("g")).isNull();
        assertThat(state.groupIds()).containsExactly("g");
        replay(new OffsetTombstone("g", "t", 0));
        assertThat(state.contains("g")).isFalse();
    }

    @Test
    void theListOfGroupsIsACopy() {
        replay(committed("g", "t", 0, 1));
        var before = state.groupIds();
        replay(committed("h", "t", 0, 1), new OffsetTombstone("g", "t", 0));
        assertThat(before).containsExactly("g");
    }
}
