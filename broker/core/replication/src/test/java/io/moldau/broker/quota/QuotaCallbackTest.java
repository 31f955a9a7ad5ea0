package io.moldau.broker.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaCallbackTest {

    private static final int WAITS = -1;

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("network");
    private final HeldCalls threads = new HeldCalls(scheduler.background());
    private final ClientQuotas quotas =
            new ClientQuotas(scheduler.clock(), BrokerConfig.of(Map.of()).network());
    private final Tenants tenants = new Tenants();
    private final Plugin<QuotaCallbackPort> plugin = threads.offer(tenants, scheduler.clock());

    /** The first letter of a user is its tenant. */
    private static final class Tenants implements QuotaCallbackPort {
        final List<String> updates = new ArrayList<>();
        double limit = 1_000;
        boolean fails;
        int calls;

        @Override
        public Map<QuotaType, Tagged> quotasOf(Identity identity, String clientId) {
            calls++;
            if (fails) {
                throw new IllegalStateException();
            }
            return Map.of(
                    QuotaType.PRODUCE,
                    new Tagged(Map.of("tenant", identity.principal().name().substring(0, 1)), limit));
        }

        @Override
        public void updateQuota(QuotaType type, QuotaEntity entity, @Nullable Double stored) {
            updates.add(entity.user() + " " + type + " " + stored);
        }

        @Override
        public void updateCluster(
                int controllerId,
                Map<Integer, BrokerRegistration> brokers,
                Map<String, Collection<PartitionMetadata>> topics) {
            updates.add("cluster");
        }
    }

    private final class Connection {
        final Identity identity;
        final ConnectionThrottle throttle;
        int resumed;

        Connection(String user) {
            quotas.decideBy(plugin);
            identity = Identity.of(new Principal("User", user));
            throttle = new ConnectionThrottle(quotas, loop, "CLIENTS", () -> resumed++);
        }

        /** The throttle time, or WAITS. */
        int send(ApiKey api, int bytes) {
            RequestHeader header = new RequestHeader(api, (short) 3, 0, "id");
            List<Integer> delay = new ArrayList<>();
            loop.call(() -> delay.add(
                    throttle.isReady(identity, header)
                            ? throttle.begin(identity.principal(), header, bytes)
                                    .throttleTimeMs()
                            : WAITS));
            scheduler.runReady();
            return delay.get(0);
        }

        int produce(int bytes) {
            return send(ApiKey.PRODUCE, bytes);
        }
    }

    private Connection known(String user) {
        Connection connection = new Connection(user);
        assertThat(connection.produce(0)).isEqualTo(WAITS);
        assertThat(connection.resumed).isOne();
        return connection;
    }

    @Test
    void clientsWithEqualTagsShareAQuota() {
        assertThat(known("a1").produce(8_000)).isZero();
        assertThat(known("b1").produce(8_000)).isZero();
        assertThat(known("a2").produce(8_000)).isEqualTo(6_000);
        assertThat(tenants.calls).isEqualTo(3);
    }

    @Test
    void anAnswerIsRenewedBesideTheRequestsAndOutlivesAFailure() {
        Connection connection = known("a");
        tenants.limit = 100;
        scheduler.advance(CallbackAnswer.REFRESH_MS);
        assertThat(connection.produce(1_000)).isZero();
        assertThat(connection.produce(100)).isEqualTo(1_000);

        tenants.fails = true;
        scheduler.advance(CallbackAnswer.STALE_MS);
        assertThat(connection.produce(0)).isEqualTo(WAITS);
        assertThat(connection.produce(1_000)).isPositive();
    }

    @Test
    void whileTheCallbackHangsAClientWaitsOnceAndThenHasTheStoredQuotas() {
        quotas.onConfig(
                StoredQuotas.configEntity(QuotaEntity.client("slow", null)),
                Optional.of(Map.of("producer_byte_rate", "10")));
        threads.hold("User:slow");
        Connection slow = new Connection("slow");
        assertThat(slow.send(ApiKey.METADATA, 0)).isZero();
        assertThat(slow.produce(110)).isEqualTo(WAITS);
        assertThat(known("b").produce(110)).isZero();

        scheduler.advance(CallbackAnswer.MAX_WAIT_MS);
        assertThat(slow.resumed).isOne();
        assertThat(slow.produce(110)).isEqualTo(1_000);
        assertThat(threads.count()).isOne();
    }

    @Test
    void aLimitOfZeroIsSmallAndNotANumberIsNone() {
        tenants.limit = 0;
        assertThat(known("a").produce(1)).isEqualTo(90_000);
        tenants.limit = Double.NaN;
        assertThat(known("b").produce(1 << 30)).isZero();
    }

    @Test
    void updatesThatWaitAreMergedAndOutlastATimeout() {
        CallbackUpdates updates = new CallbackUpdates(plugin, loop);
        threads.hold("updates");
        loop.call(() -> {
            for (String rate : List.of("1", "2", "3")) {
                updates.onMetadata(MetadataImage.EMPTY);
                updates.onConfig(
                        StoredQuotas.configEntity(QuotaEntity.client("a", null)),
                        Optional.of(Map.of("consumer_byte_rate", rate)));
            }
            updates.onConfig(StoredQuotas.configEntity(QuotaEntity.address("127.0.0.1")), Optional.empty());
        });
        scheduler.advance(3 * HeldCalls.TIMEOUT_MS);
        threads.release();
        scheduler.advance(HeldCalls.TIMEOUT_MS);
        assertThat(tenants.updates)
                .containsExactlyInAnyOrder(
                        "cluster", "a PRODUCE null", "a FETCH 3.0", "a REQUEST null", "a CONTROLLER_MUTATION null");
    }

    @Test
    void tagsNameABucket() {
        assertThat(QuotaTags.entityOf(Map.of("user", "a", "client-id", ""))).isEqualTo(QuotaEntity.client("a", null));
        assertThat(QuotaTags.entityOf(Map.of("client-id", "c"))).isEqualTo(QuotaEntity.client(null, "c"));
        assertThat(QuotaTags.entityOf(Map.of())).isEqualTo(QuotaEntity.client("{}", null));
        assertThat(QuotaTags.entityOf(Map.of("a", "1,b=2")))
                .isNotEqualTo(QuotaTags.entityOf(Map.of("a", "1", "b", "2")));
        assertThat(QuotaTags.entityOf(Map.of("a", "x".repeat(30_000))).user()).hasSize(36);
    }
}
