package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Function;

/**
 * What the share partitions of one loop have in common.
 *
 * @param cursor for one walk at a time
 */
record SharePorts(
        Loop loop,
        Clock clock,
        Background readThreads,
        ShareStateStore store,
        DeadLetters letters,
        Function<String, ShareSettings> settings,
        BatchCursor cursor,
        Counters<ShareCount> counts) {

    long nowMs() {
        return clock.monotonicMs();
    }

    void count(ShareCount what, long amount) {
        counts.add(what, amount);
    }
}
