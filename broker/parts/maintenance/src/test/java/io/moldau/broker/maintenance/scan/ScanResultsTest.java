package io.moldau.broker.maintenance.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.message.ScanStepResponse;
import org.junit.jupiter.api.Test;

class ScanResultsTest {
    @Test
    void fullMemoryStopsAllStepsButTheOneThatTheClientWaitsFor() {
        ScanResults results = new ScanResults();
        results.expect(0, 0, 30);
        results.add(
                0,
                10,
                ScanStepResponse.builder()
                        .nextOffset(20)
                        .matches(new byte[ScanResults.MAX_BYTES])
                        .build());
        assertThat(results.take()).isEmpty();
        assertThat(results.hasRoomFor(0, 20)).isFalse();
        assertThat(results.hasRoomFor(0, 0)).isTrue();

        results.add(0, 0, ScanStepResponse.builder().nextOffset(10).build());
        assertThat(results.hasRoomFor(0, 20)).isFalse();
        assertThat(results.take()).extracting(ScanResult::nextOffset).containsExactly(10L, 20L);
        assertThat(results.hasRoomFor(0, 20)).isTrue();
    }
}
