package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker has the log of an earlier topic, and has missed the request that calls its replica new. */
class EarlierTopicTest {

    private static final TopicPartition ZERO = new TopicPartition("topic", 0);
    private static final Uuid LATER_ID = new Uuid(77, 78);

    private final PartitionFixture fixture = new PartitionFixture(1);

    @BeforeEach
    void writeEarlierTopic() {
        fixture.lead(ZERO);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        fixture.restart();
    }

    @Test
    void aFollowerOutsideTheIsrBeginsAnEmptyLogAndKeepsTheFiles() {
        assertThat(assign(2, List.of(2))).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).role()).isInstanceOf(Role.Follower.class);

        fixture.restart();
        assertThat(assign(BROKER, List.of(BROKER))).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).highWatermark()).isZero();
        assertThat(fixture.disk.paths()).anyMatch(path -> path.matches("topic-0\\.[0-9a-f]{32}-stray/0+\\.log"));
    }

    @Test
    void aLogThatMayBeTheLastCopyStays() {
        assertThat(assign(2, List.of(2, BROKER))).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
        assertThat(assign(-1, List.of(2))).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);
    }

    private ErrorCode assign(int leader, List<Integer> isr) {
        return fixture.follow(
                ZERO,
                LATER_ID,
                LeaderAndIsrPartitionState.builder()
                        .leader(leader)
                        .isr(isr)
                        .replicas(List.of(BROKER, 2))
                        .build());
    }
}
