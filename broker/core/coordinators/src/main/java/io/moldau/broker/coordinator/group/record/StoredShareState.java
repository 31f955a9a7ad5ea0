package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.StateCall;

/**
 * The delivery state of one share partition, with what fences its writers. Immutable.
 *
 * @param topic its name, by which a deletion is known
 * @param storedAtMs wall time
 * @param leaderEpoch the highest of the partition's leaders that have read or written
 * @param reader the id of the last read
 * @param sequence of the last read or write, as in {@link StateCall}
 */
public record StoredShareState(
        String topic, long storedAtMs, int leaderEpoch, long reader, long sequence, ShareState state) {}
