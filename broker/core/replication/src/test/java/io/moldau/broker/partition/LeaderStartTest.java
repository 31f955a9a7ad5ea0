package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogHead;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a follower with ten segments of one record does when its leader's log starts later. */
class LeaderStartTest {
    /** Kafka, or a release up to 0.7.0. */
    private static final long UNSAID = -1;

    private static final List<Integer> BOTH = List.of(BROKER, 2);

    private final PartitionFixture fixture =
            new PartitionFixture(1).with("segment.bytes", 100).with("retention.ms", -1);

    LeaderStartTest() {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, List.of(BROKER), List.of(BROKER));
        for (int i = 0; i < 10; i++) {
            fixture.append(ZERO, Batches.of(1, 1), 1, 0);
        }
    }

    private void follow() {
        fixture.follow(ZERO, TOPIC_ID, 5, 2, BOTH, BOTH);
    }

    private FollowerLog follower() {
        return Objects.requireNonNull(fixture.fetchers.orders.get(ZERO)).replica();
    }

    private Log log() {
        return fixture.find(ZERO).log();
    }

    /** Applies a response, and then a round of retention. */
    private void take(long start, long ordered) {
        Log log = log();
        fixture.loopOf(ZERO).execute(() -> {
            follower().take(new LeaderFetchResult(10, start, ordered, null, ByteBuffer.allocate(0)), 5);
            log.deleteOldSegments(0);
        });
        fixture.scheduler.runReady();
    }

    private void assertLog(long start, int segments) {
        assertThat(log().logStartOffset()).isEqualTo(start);
        assertThat(log().segmentCount()).isEqualTo(segments);
    }

    @Test
    void deletesAsFarAsTheLeaderHasAnOrder() {
        follow();
        take(6, 2);
        assertLog(2, 8);
        assertThat(log().head().disputedStart()).isEqualTo(6);
        take(6, 6);
        assertLog(6, 4);
        assertThat(log().head().disputedStart()).isEqualTo(LogHead.NONE);
    }

    @Test
    void aReplicaThatHasMissedNoOrderKeepsWhatASilentLeaderLacks() {
        follow();
        take(6, UNSAID);
        assertLog(0, 10);
        assertThat(log().head().disputedStart()).isEqualTo(6);
        assertThat(follower().durableStartOffset()).as("lets DeleteRecords end").isEqualTo(6);
    }

    @Test
    void aStartThatRisesUnderOneSilentLeaderIsAnOrder() {
        follow();
        take(0, UNSAID);
        take(6, UNSAID);
        assertLog(6, 4);
        assertThat(log().orderedStartOffset()).isEqualTo(6);
    }

    @Test
    void aReplicaThatWasDownServesFromASilentLeadersStartAndKeepsItsFiles() {
        fixture.restart();
        follow();
        take(6, UNSAID);
        assertLog(6, 10);
        assertThat(log().orderedStartOffset()).isZero();
        assertThat(log().head().disputedStart()).isEqualTo(LogHead.NONE);
        assertThat(follower().durableStartOffset()).isEqualTo(6);

        take(6, 6);
        assertLog(6, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogBelowASilentLeadersStartGoesOnlyIfThatStartHasRisen(boolean hasRisen) {
        follow();
        if (hasRisen) {
            take(0, UNSAID);
        }
        fixture.loopOf(ZERO).execute(() -> follower().restartAt(20));
        fixture.scheduler.runReady();
        assertThat(log().sizeInBytes()).isZero();
        assertThat(fixture.disk.paths())
                .filteredOn(path -> path.contains("-stray/") && path.endsWith(".log"))
                .hasSize(hasRisen ? 0 : 10);
    }
}
