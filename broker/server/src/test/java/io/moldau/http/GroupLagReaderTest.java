package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.GroupListing;
import io.moldau.report.GroupLag;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GroupLagReaderTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final List<GroupLag> LAG =
            List.of(new GroupLag(new GroupListing("readers", "Stable", "consumer", "classic", 1), List.of(), false));

    private Instant now = Instant.ofEpochSecond(1_000);
    private final InstantSource clock = () -> now;
    private final AtomicInteger lookups = new AtomicInteger();

    @Test
    void readersOfTheSameMomentShareALookup() {
        try (GroupLagReader reader = new GroupLagReader(
                moment -> {
                    lookups.incrementAndGet();
                    return LAG;
                },
                LONG,
                clock)) {
            assertThat(reader.read()).isEqualTo(LAG);
            assertThat(reader.read()).isEqualTo(LAG);
            assertThat(lookups).hasValue(1);

            now = now.plusSeconds(2);
            assertThat(reader.read()).isEqualTo(LAG);
            assertThat(lookups).hasValue(2);
        }
    }

    @Test
    void aBrokerThatDoesNotAnswerIsAskedOnceAndWaitedForAMoment() {
        CompletableFuture<List<GroupLag>> never = new CompletableFuture<>();
        try (GroupLagReader reader = new GroupLagReader(
                moment -> {
                    lookups.incrementAndGet();
                    return never.join();
                },
                Duration.ofMillis(20),
                clock)) {
            assertThat(reader.read()).isEmpty();
            now = now.plusSeconds(60);
            assertThat(reader.read()).isEmpty();
            assertThat(lookups).hasValueLessThan(2);
        } finally {
            never.complete(LAG);
        }
    }

    @Test
    void aLateAnswerIsReplacedByTheOneBeforeForAMinute() {
        CompletableFuture<List<GroupLag>> late = new CompletableFuture<>();
        try (GroupLagReader reader = new GroupLagReader(
                moment -> lookups.incrementAndGet() == 1 ? LAG : late.join(), Duration.ofMillis(50), clock)) {
            while (reader.read().isEmpty()) {
                Thread.onSpinWait(); // the first answer may take longer on a busy machine
            }
            now = now.plusSeconds(10);
            assertThat(reader.read()).isEqualTo(LAG);
            now = now.plusSeconds(60);
            assertThat(reader.read()).isEmpty();
        } finally {
            late.complete(LAG);
        }
    }

    @Test
    void aFailureMeansNoLag() {
        try (GroupLagReader reader = new GroupLagReader(
                moment -> {
                    throw new IllegalStateException("refused");
                },
                LONG,
                clock)) {
            assertThat(reader.read()).isEmpty();
        }
    }
}
