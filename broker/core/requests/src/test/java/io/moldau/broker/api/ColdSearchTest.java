package io.moldau.broker.api;

import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.log.Batches;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A search by timestamp in segments that the page cache has lost. */
class ColdSearchTest {
    private final PartitionFixture fixture = new PartitionFixture(1)
            .with("segment.bytes", 20_000)
            .with("index.interval.bytes", 1_000)
            .with("retention.ms", -1);

    /** After a restart the sealed segments do not know their largest timestamps. */
    @ParameterizedTest
    @CsvSource({
        "0,0,false",
        "1100,100,false",
        "1100,100,true",
        "1149,149,true",
        "5000,-1,true",
        "-3,149,false",
        "-3,149,true"
    })
    void keepsNoLoopWaiting(long timestamp, long offset, boolean restarted) {
        fixture.lead(ZERO);
        for (int i = 0; i < 150; i++) {
            fixture.append(ZERO, Batches.ofSize(500, 1_000 + i), 1, 0);
        }
        fixture.scheduler.advance(61_000);
        if (restarted) {
            fixture.restart();
            fixture.lead(ZERO);
        }
        List<Boolean> waitsOnLoop = new ArrayList<>();
        fixture.disk.evict("topic", path -> waitsOnLoop.add(fixture.scheduler.isOnALoop()));
        var served = new ServedHandlers(
                fixture.scheduler, new ListOffsetsHandler(fixture.partitions(), fixture.scheduler.background()));
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .topics(List.of(new ListOffsetsTopic(
                        ZERO.topic(),
                        List.of(ListOffsetsPartition.builder()
                                .timestamp(timestamp)
                                .build()))))
                .build();

        ListOffsetsResponse response =
                served.ask(request, ListOffsetsResponse.class).response();

        assertThat(response.topics().get(0).partitions().get(0).offset()).isEqualTo(offset);
        assertThat(waitsOnLoop).containsOnly(false);
    }
}
