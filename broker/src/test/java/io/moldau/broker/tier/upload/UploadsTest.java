package io.moldau.broker.tier.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.Timeline;
import org.junit.jupiter.api.Test;

/** What a leader uploads, and when. */
class UploadsTest {
    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final TieredBroker leader = new TieredBroker(timeline, bucket, 1, "cluster").lead(0);

    @Test
    void aSegmentIsUploadedRightAfterItsRoll() {
        leader.segments(3, 2);
        leader.append(1);

        assertThat(leader.remoteOffsets()).containsExactly("0-3", "3-5");
        assertThat(leader.remote()).isEqualTo(leader.local(0, 5));
        assertThat(leader.manifest().epochs()).containsExactly(new EpochStart(0, 0));
        assertThat(leader.<Long>ask(log -> log.tier().uploadedEnd())).isEqualTo(5);
        leader.assertNoOrphans();

        leader.set("local.retention.bytes", 0);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(5);
        assertThat(leader.ask(Log::logStartOffset)).isZero();
    }
}
