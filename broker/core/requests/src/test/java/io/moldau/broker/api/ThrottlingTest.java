package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers.Answer;
import io.moldau.broker.api.fetch.FetchHandler;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.log.Batches;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.quota.ConnectionThrottle;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.config.AuthorizerConfig;
import io.moldau.config.BrokerConfig;
import io.moldau.config.QuotaType;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client above its quota receives the delay in a response, and its connection is muted for that long (KIP-219). */
class ThrottlingTest {

    private static final int FETCH_BY_NAME = 12;

    /** A frame of 4,000 bytes and a few more. */
    private static final ProduceRequest PRODUCE =
            ProduceRequest.builder().transactionalId("x".repeat(4_000)).build();

    private final PartitionFixture broker = new PartitionFixture(1);
    private final Timeline scheduler = broker.scheduler;
    private final List<Request> begun = new ArrayList<>();
    private final FetchHandler fetches = new FetchHandler(
            broker.partitions(),
            new FetchSessionCache(
                    List.of(broker.controllerLoop), 10, 1 << 26, scheduler.clock(), new SplittableRandom(1)),
            () -> MetadataImage.EMPTY,
            broker.leaderQuota,
            BrokerConfig.of(Map.of()).network(),
            new SlowConversions(),
            scheduler.background());
    private ServedHandlers served = new ServedHandlers(scheduler, new HeldProduce(), fetches);

    /** A conversion that is timed takes a second. */
    private final class SlowConversions implements Background {
        @Override
        public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
            Callable<T> slow = () -> {
                scheduler.clock().skipAtEachReading(1_000);
                T result = work.call();
                scheduler.clock().skipAtEachReading(0);
                return result;
            };
            scheduler.background().run(slow, replyTo, done);
        }
    }

    /** Leaves each request to the test. */
    private final class HeldProduce implements ApiHandler<ProduceRequest> {
        @Override
        public ApiKey api() {
            return ApiKey.PRODUCE;
        }

        @Override
        public boolean isPipelined() {
            return true;
        }

        @Override
        public void handle(Request request, ProduceRequest message) {
            begun.add(request);
        }
    }

    private Answer<ProduceResponse> produce() {
        return served.ask(PRODUCE, ProduceResponse.class);
    }

    private void respond(int index) {
        begun.get(index).respond(ProduceResponse.builder().build());
        scheduler.runReady();
    }

    @Test
    void withoutQuotasNothingIsCounted() {
        produce();
        assertThat(begun.get(0).quotas()).isSameAs(RequestQuotas.NONE);
    }

    @Test
    void pipelinedRequestsWaitForTheDelayThatTheResponseNames() {
        served.withQuota(QuotaType.PRODUCE, 200);
        Answer<ProduceResponse> first = produce();
        produce();
        produce();
        int delayMs = (begun.get(0).frameBytes() - 2_000) * 5;
        respond(0);
        assertThat(first.response().throttleTimeMs()).isEqualTo(delayMs);
        assertThat(served.server().quotas().buckets(QuotaType.PRODUCE).mutedConnections())
                .isOne();

        scheduler.advance(delayMs - 1);
        assertThat(begun).hasSize(1);
        scheduler.advance(1);
        assertThat(begun).hasSize(2);

        assertThat(served.server().close(0)).isNotNull();
        scheduler.advance(1);
        assertThat(served.server().quotas().buckets(QuotaType.PRODUCE).mutedConnections())
                .isZero();
    }

    @Test
    void theTimeoutOfOurClientsCountsFromTheEndOfTheDelay() {
        served.withQuota(QuotaType.PRODUCE, 10);
        Answer<ProduceResponse> first = produce();
        Answer<ProduceResponse> second = produce();
        respond(0);
        scheduler.advance(first.response().throttleTimeMs() + 59_999L);
        assertThat(second.isThere()).isFalse();
        scheduler.advance(1);
        assertThat(second.failure()).isNotNull();
    }

    @Test
    void aProducerWithoutResponsesIsMutedAsWell() {
        served.withQuota(QuotaType.PRODUCE, 200);
        produce();
        begun.get(0).respondNothing();
        produce();
        scheduler.advance(10_000);
        assertThat(begun).hasSize(1);
        scheduler.advance(1_000);
        assertThat(begun).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"100,0", "104,400", "5000,1000"})
    void workCountsAsRequestTimeOnceAndWaitingDoesNot(int workMs, int delayMs) {
        served.withQuota(QuotaType.REQUEST, 1);
        Answer<ProduceResponse> answer = produce();
        scheduler.advance(20_000);
        RequestQuotas quotas = begun.get(0).quotas();
        long outer = quotas.startWork();
        long inner = quotas.startWork();
        scheduler.advance(workMs);
        quotas.endWork(inner);
        quotas.endWork(outer);
        respond(0);
        assertThat(answer.response().throttleTimeMs()).isEqualTo(delayMs);
    }

    private static FetchRequest.Builder fetchFrom(long offset) {
        FetchPartition partition = FetchPartition.builder()
                .fetchOffset(offset)
                .partitionMaxBytes(1 << 20)
                .build();
        // The id of an ended session selects the loop of the sessions, which has no connections in this test.
        return FetchRequest.builder()
                .sessionId(1)
                .topics(List.of(new FetchTopic(PartitionFixture.ZERO.topic(), Uuid.ZERO, List.of(partition))));
    }

    private FetchResponse fetch(FetchRequest.Builder request) {
        return served.ask(request.build(), FETCH_BY_NAME, FetchResponse.class).response();
    }

    @Test
    void theConversionForAnOldConsumerCountsAsRequestTime() {
        served = new ServedHandlers(scheduler, broker.controllerLoop, Identity.ANONYMOUS, null, List.of(fetches));
        served.withQuota(QuotaType.REQUEST, 1);
        broker.lead(PartitionFixture.ZERO);
        broker.append(PartitionFixture.ZERO, Batches.of(1, 10), 1, 0);
        FetchRequest old = fetchFrom(0).sessionId(0).build();

        assertThat(fetch(fetchFrom(0)).throttleTimeMs()).isZero();
        assertThat(served.ask(old, 3, FetchResponse.class).response().throttleTimeMs())
                .isEqualTo(1_000);
    }

    /** Another connection of the same user fetches more than the burst of a quota of 1,000 bytes per second. */
    private void exceedFetchQuota() {
        served.withQuota(QuotaType.FETCH, 1_000);
        broker.controllerLoop.call(() -> new ConnectionThrottle(
                        served.server().quotas(), broker.controllerLoop, "PLAINTEXT", () -> {})
                .begin(Principal.ANONYMOUS, new RequestHeader(ApiKey.FETCH, (short) FETCH_BY_NAME, 0, "other"), 0)
                .throttle(
                        ProduceRequest.builder()
                                .transactionalId("x".repeat(12_000))
                                .build(),
                        3));
    }

    @Test
    void aThrottledFetchKeepsItsSessionAndTheNextOneHasItsTurn() {
        broker.lead(PartitionFixture.ZERO);
        int session = fetch(fetchFrom(0).sessionEpoch(0)).sessionId();
        for (int i = 0; i < 50; i++) {
            broker.append(PartitionFixture.ZERO, Batches.of(1, 1_000), 1, 0);
        }
        exceedFetchQuota();

        FetchResponse throttled =
                fetch(FetchRequest.builder().sessionId(session).sessionEpoch(1));
        assertThat(throttled.sessionId()).isEqualTo(session).isNotZero();
        assertThat(throttled.responses()).isEmpty();
        assertThat(throttled.throttleTimeMs()).isBetween(2_000, 2_100);

        scheduler.advance(throttled.throttleTimeMs());
        exceedFetchQuota();
        FetchResponse next = fetch(FetchRequest.builder().sessionId(session).sessionEpoch(2));
        assertThat(next.responses()).hasSize(1);
        assertThat(next.throttleTimeMs())
                .as("the debt, and the records of one window")
                .isBetween(12_900, 13_300);
    }

    @Test
    void aNewConnectionGetsNoRecordsAndNoSessionWhileItsUserIsInDebt() {
        exceedFetchQuota();
        FetchResponse throttled = fetch(fetchFrom(0).sessionEpoch(0));
        assertThat(throttled.responses()).isEmpty();
        assertThat(throttled.sessionId()).isZero();
        assertThat(throttled.throttleTimeMs()).isPositive();
    }

    @Test
    void followersAreExemptButNotAConsumerThatReadsFromAnyReplica() {
        exceedFetchQuota();
        assertThat(fetch(fetchFrom(0).replicaId(2)).throttleTimeMs()).isZero();
        assertThat(fetch(fetchFrom(0).replicaId(-2)).throttleTimeMs()).isPositive();
    }

    @Test
    void aReplicaIdExemptsNoClientWithoutClusterAction() {
        AclFeed noAcls = new AclFeed(
                new SimZooKeeper(scheduler).connect(broker.controllerLoop),
                new AuthorizerConfig(true, Set.of(), false));
        served = new ServedHandlers(scheduler, Identity.ANONYMOUS, noAcls, List.of(fetches));
        exceedFetchQuota();
        assertThat(fetch(fetchFrom(0).replicaId(2)).throttleTimeMs()).isPositive();
    }

    @Test
    void noRequestIsExemptOnAListenerThatBrokersDoNotUse() {
        served.withQuota(QuotaType.FETCH, 1_000);
        RequestQuotas request = new ConnectionThrottle(
                        served.server().quotas(), broker.controllerLoop, "CLIENTS", () -> {})
                .begin(Principal.ANONYMOUS, new RequestHeader(ApiKey.FETCH, (short) FETCH_BY_NAME, 0, null), 0);
        assertThat(request.mayBeExempt()).isFalse();
    }

    @Test
    void theIdleTimeCountsFromTheEndOfTheDelay() {
        long maxIdleMs = BrokerConfig.of(Map.of()).network().maxIdleMs();
        served.withQuota(QuotaType.PRODUCE, 4);
        Answer<ProduceResponse> first = produce();
        respond(0);
        long delayMs = first.response().throttleTimeMs();
        assertThat(delayMs).isGreaterThan(maxIdleMs);

        scheduler.advance(delayMs + maxIdleMs - 1);
        assertThat(served.server().connectionCount()).isOne();
        scheduler.advance(1);
        assertThat(served.server().connectionCount()).isZero();
    }
}
