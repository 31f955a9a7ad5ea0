package io.moldau.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.LeaderHints;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.ReadResult;
import io.moldau.protocol.api.EqualHashes;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchRequest.ForgottenTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sessions from a client's point of view: its requests and the responses. */
class FetchPlanTest {

    private static final LeaderHints NO_HINTS = new LeaderHints(MetadataImage.EMPTY, "PLAINTEXT", false);

    private static final int NAMES = 12;
    private static final int IDS = 13;
    private static final Uuid ID = new Uuid(7, 8);

    private final SimClock clock = new Timeline().clock();
    private final FetchSessionCacheShard sessions = sessions(2);

    private static final int MAX_PARTITIONS = 10;

    private FetchSessionCacheShard sessions(int slots) {
        return new FetchSessionCacheShard(
                1, 3, slots, MAX_PARTITIONS, clock, new SplittableRandom(1), new Counters<>(FetchMetric.class));
    }

    private static FetchRequest request(int sessionId, int epoch, Integer... partitions) {
        return FetchRequest.builder()
                .sessionId(sessionId)
                .sessionEpoch(epoch)
                .topics(List.of(topic(partitions)))
                .build();
    }

    private static FetchTopic topic(Integer... partitions) {
        return FetchTopic.builder()
                .topic("t")
                .topicId(ID)
                .partitions(Arrays.stream(partitions)
                        .map(partition -> FetchPartition.builder()
                                .partition(partition)
                                .fetchOffset(100 + partition)
                                .build())
                        .toList())
                .build();
    }

    private FetchPlan plan(FetchRequest request) {
        return FetchPlan.of(sessions, NAMES, Principal.ANONYMOUS, false, request);
    }

    private static List<Integer> partitions(FetchPlan plan) {
        return sessionOf(plan).targets().stream()
                .map(target -> target.key().partition())
                .toList();
    }

    private int open(Integer... partitions) {
        return sessionOf(plan(request(0, 0, partitions))).id();
    }

    private static FetchSession sessionOf(FetchPlan plan) {
        return Objects.requireNonNull(plan.session(), "no session");
    }

    private static ReadResult found(long highWatermark) {
        return ReadResult.records(highWatermark, 0, LogSlice.empty(0));
    }

    private static List<Integer> answered(FetchPlan plan, ReadResult... results) {
        FetchResponse response = answer(plan, results);
        List<Integer> named = new ArrayList<>();
        for (FetchableTopicResponse topic : response.responses()) {
            topic.partitions().forEach(partition -> named.add(partition.partitionIndex()));
        }
        return named;
    }

    /** Answers with a result for each partition of the session. */
    private static FetchResponse answer(FetchPlan plan, ReadResult... results) {
        Map<FetchTarget, ReadResult> all = new LinkedHashMap<>();
        for (FetchTarget target : sessionOf(plan).targets()) {
            all.put(target, results[all.size()]);
        }
        return FetchResponses.of(
                sessionOf(plan),
                new FetchResponses.Shape(12, plan.onlyChanged(), false, NO_HINTS),
                all,
                Map.of(),
                List.of());
    }

    @Test
    void aSessionKeepsPartitionsThatIncrementalRequestsOmit() {
        int id = open(0, 1, 2);
        assertThat(FetchSessionCacheShard.ownerOf(id, 3))
                .as("the id leads to the loop")
                .isEqualTo(1);

        FetchPlan second = plan(request(id, 1, 3));
        assertThat(second.onlyChanged()).isTrue();
        assertThat(partitions(second)).containsExactly(0, 1, 2, 3);

        FetchRequest third = FetchRequest.builder()
                .sessionId(id)
                .sessionEpoch(2)
                .topics(List.of(FetchTopic.builder()
                        .topic("t")
                        .partitions(List.of(FetchPartition.builder()
                                .partition(2)
                                .fetchOffset(500)
                                .build()))
                        .build()))
                .forgottenTopicsData(List.of(ForgottenTopic.builder()
                        .topic("t")
                        .partitions(List.of(0, 3))
                        .build()))
                .build();
        FetchPlan afterThird = plan(third);
        assertThat(partitions(afterThird)).containsExactly(1, 2);
        assertThat(sessionOf(afterThird).targets())
                .extracting(FetchTarget::fetchOffset)
                .containsExactly(101L, 500L);
    }

    @Test
    void refusesUnknownSessionsAndWrongEpochs() {
        assertThat(plan(request(4711, 1)).error()).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(plan(request(0, 1)).error()).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        int id = open(0);
        assertThat(plan(request(id, 2)).error()).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        assertThat(plan(request(id, 1)).error()).isEqualTo(ErrorCode.NONE);
        assertThat(plan(request(id, 1)).error()).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void aSessionOpenedWithNamesRequiresNames() {
        int id = open(0);
        FetchPlan mixed = FetchPlan.of(sessions, IDS, Principal.ANONYMOUS, false, request(id, 1));
        assertThat(mixed.error()).isEqualTo(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(plan(request(id, 1)).error()).as("still as it was").isEqualTo(ErrorCode.NONE);
    }

    @Test
    void epochZeroOpensASessionAndMinusOneClosesIt() {
        int first = open(0);
        FetchPlan again = plan(request(first, 0, 1));
        assertThat(sessions.find(first)).isNull();
        assertThat(again.onlyChanged()).isFalse();
        assertThat(sessions.size()).isOne();
        FetchSession second = sessionOf(again);

        FetchPlan last = plan(request(second.id(), -1, 4));
        assertThat(sessionOf(last).isKept()).isFalse();
        assertThat(partitions(last)).containsExactly(4);
        assertThat(sessions.size()).isZero();
    }

    @Test
    void epochsWrapToOne() {
        assertThat(FetchSession.epochAfter(1)).isEqualTo(2);
        assertThat(FetchSession.epochAfter(Integer.MAX_VALUE)).isOne();
    }

    @Test
    void aFullCacheServesWithoutSessionUntilOneIsEvictable() {
        int eldest = open(0);
        int used = open(0);
        assertThat(sessionOf(plan(request(0, 0, 0))).isKept()).isFalse();
        assertThat(sessions.size()).isEqualTo(2);

        clock.advance(FetchSessionCacheShard.EVICTABLE_AFTER_MS - 1);
        plan(request(used, 1));
        assertThat(sessionOf(plan(request(0, 0, 0))).isKept()).isFalse();
        clock.advance(1);
        assertThat(plan(request(eldest, 99)).error()).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        assertThat(sessionOf(plan(request(0, 0, 0))).isKept())
                .as("a refused request does not count as use")
                .isTrue();
        assertThat(sessions.find(eldest)).isNull();
        assertThat(sessions.find(used)).isNotNull();
    }

    /** A client may name any number of partitions, also of topics that do not exist. */
    @Test
    void noSessionKeepsMorePartitionsThanThereIsMemoryFor() {
        Integer[] six = {0, 1, 2, 3, 4, 5};
        int first = open(six);
        assertThat(sessionOf(plan(request(0, 0, six))).isKept())
                .as("twelve partitions in two sessions")
                .isFalse();
        assertThat(plan(request(first, 1, 6, 7, 8, 9)).error()).isEqualTo(ErrorCode.NONE);
        assertThat(plan(request(first, 2, 10)).error()).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(sessions.size()).isZero();
        assertThat(sessionOf(plan(request(0, 0, six))).isKept())
                .as("the memory is free again")
                .isTrue();
    }

    /** A client that died has not closed its session. */
    @Test
    void theMemoryOfUnusedSessionsIsFreedForOthers() {
        Integer[] four = {0, 1, 2, 3};
        int first = open(four);
        int second = open(four);
        clock.advance(FetchSessionCacheShard.EVICTABLE_AFTER_MS);

        assertThat(sessionOf(plan(request(0, 0, 0, 1, 2, 3, 4, 5, 6))).isKept()).isTrue();
        assertThat(sessions.find(first)).isNull();
        assertThat(sessions.find(second)).isNull();
    }

    @Test
    void aReplicaTakesTheMemoryOfConsumers() {
        Integer[] eight = {0, 1, 2, 3, 4, 5, 6, 7};
        int consumer = open(eight);

        assertThat(sessionOf(FetchPlan.of(sessions, NAMES, Principal.ANONYMOUS, true, request(0, 0, eight)))
                        .isKept())
                .isTrue();
        assertThat(sessions.find(consumer)).isNull();
    }

    /** It would not fit, however many others end. */
    @Test
    void aSessionLargerThanAllMemoryEndsNoOther() {
        int consumer = open(0);

        assertThat(sessionOf(FetchPlan.of(
                                sessions,
                                NAMES,
                                Principal.ANONYMOUS,
                                true,
                                request(0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)))
                        .isKept())
                .isFalse();
        assertThat(sessions.find(consumer)).isNotNull();
    }

    @Test
    void noSlotsMeansNoSessions() {
        FetchPlan plan = FetchPlan.of(sessions(0), NAMES, Principal.ANONYMOUS, false, request(0, 0, 0));
        assertThat(sessionOf(plan).isKept()).isFalse();
    }

    @Test
    void aReplicaTakesTheSlotOfAConsumer() {
        int eldest = open(0);
        int younger = open(0);
        FetchSession replica = sessionOf(FetchPlan.of(sessions, NAMES, Principal.ANONYMOUS, true, request(0, 0, 0)));
        assertThat(replica.isKept()).isTrue();
        assertThat(sessions.find(eldest)).isNull();
        assertThat(sessions.find(younger)).isNotNull();

        assertThat(sessionOf(FetchPlan.of(sessions, NAMES, Principal.ANONYMOUS, true, request(0, 0, 0)))
                        .isKept())
                .isTrue();
        assertThat(sessionOf(FetchPlan.of(sessions, NAMES, Principal.ANONYMOUS, true, request(0, 0, 0)))
                        .isKept())
                .as("all slots belong to replicas")
                .isFalse();
        assertThat(sessions.find(replica.id())).isNotNull();
        assertThat(plan(request(replica.id(), 1)).error())
                .as("not this reader's")
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aPartitionNamedTwiceIsReadOnce() {
        assertThat(partitions(plan(request(0, -1, 5, 5)))).containsExactly(5);
    }

    @Test
    void incrementalResponsesHaveOnlyChangedPartitions() {
        FetchPlan full = plan(request(0, 0, 0, 1));
        assertThat(answered(full, found(10), found(20))).containsExactly(0, 1);
        FetchSession session = sessionOf(full);

        FetchPlan second = plan(request(session.id(), 1));
        assertThat(answered(second, found(10), found(21))).containsExactly(1);
        FetchPlan third = plan(request(session.id(), 2));
        assertThat(answered(third, ReadResult.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER), found(21)))
                .containsExactly(0);
        FetchPlan fourth = plan(request(session.id(), 3));
        assertThat(answered(fourth, found(10), found(21)))
                .as("the error is over")
                .containsExactly(0);
        FetchPlan fifth = plan(request(session.id(), 4));
        assertThat(answered(fifth, found(10), found(21))).isEmpty();
    }

    @Test
    void responsesHaveTheSessionId() {
        FetchPlan opening = plan(request(0, 0, 0));
        FetchSession session = sessionOf(opening);
        assertThat(answer(opening, found(1)).sessionId()).isEqualTo(session.id());
        FetchPlan closing = plan(request(session.id(), -1, 0));
        assertThat(answer(closing, found(1)).sessionId()).isZero();
    }

    @Test
    void theZeroIdCountsAsAnIdIfTheSessionUsesIds() {
        FetchRequest zero = FetchRequest.builder()
                .sessionEpoch(-1)
                .topics(List.of(FetchTopic.builder()
                        .partitions(List.of(FetchPartition.builder().build()))
                        .build()))
                .build();
        FetchTarget target = sessionOf(FetchPlan.of(sessions, IDS, Principal.ANONYMOUS, false, zero))
                .targets()
                .iterator()
                .next();
        target.resolve(id -> null);
        assertThat(target.resolved()).isNull();
    }

    @Test
    void aFetchDoesNotWaitForMoreThanAResponseHolds() {
        FetchRequest greedy = FetchRequest.builder()
                .minBytes(Integer.MAX_VALUE)
                .maxBytes(Integer.MAX_VALUE)
                .maxWaitMs(10)
                .build();
        assertThat(FetchLimits.of(greedy, 1000)).isEqualTo(new FetchLimits(10, 1000, 1000));
        FetchRequest modest =
                FetchRequest.builder().minBytes(1).maxBytes(50).maxWaitMs(10).build();
        assertThat(FetchLimits.of(modest, 1000)).isEqualTo(new FetchLimits(10, 1, 50));
    }

    /** A request behind a fetch on the same connection holds its memory until the fetch is answered. */
    @Test
    void noFetchWaitsLongerThanTheRequestTimeoutOfClients() {
        FetchRequest endless = FetchRequest.builder()
                .minBytes(1)
                .maxBytes(1000)
                .maxWaitMs(Integer.MAX_VALUE)
                .build();
        assertThat(FetchLimits.of(endless, 1000).maxWaitMs()).isEqualTo(30_000);
    }

    @Test
    @Timeout(300) // takes longer in a hash table that compares them all
    void topicsWithEqualHashesCostNoMoreThanOthers() {
        FetchRequest request = FetchRequest.builder()
                .topics(EqualHashes.names(1 << 17).stream()
                        .map(name -> FetchTopic.builder()
                                .topic(name)
                                .partitions(List.of(FetchPartition.builder().build()))
                                .build())
                        .toList())
                .build();

        FetchPlan plan = plan(request);

        ReadResult[] results = new ReadResult[1 << 17];
        Arrays.fill(results, ReadResult.failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        assertThat(answer(plan, results).responses()).hasSize(1 << 17);
    }

    @Test
    void anotherPrincipalCanNeitherContinueNorEndASession() {
        int id = open(0);
        Principal eve = Principal.user("eve");

        assertThat(FetchPlan.of(sessions, NAMES, eve, false, request(id, 1)).error())
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(partitions(FetchPlan.of(sessions, NAMES, eve, false, request(id, -1))))
                .isEmpty();
        assertThat(partitions(plan(request(id, 1)))).containsExactly(0);
    }

    @Test
    void theEmptyNameCountsAsANameIfTheSessionUsesNames() {
        FetchTarget target = new FetchTarget(FetchTarget.Key.named("", 0));
        target.resolve(id -> null);
        assertThat(target.resolved()).isEqualTo(new TopicPartition("", 0));
    }
}
