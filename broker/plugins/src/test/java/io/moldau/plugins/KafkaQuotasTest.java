package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.quota.QuotaCallbackPort.Tagged;
import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.protocol.security.Identity;
import java.util.Map;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class KafkaQuotasTest {

    private final Rising callback = new Rising();
    private final KafkaQuotas quotas = new KafkaQuotas(callback, "c", "PLAINTEXT");

    /** Each limit that it gives for fetches is one higher. */
    private static final class Rising implements ClientQuotaCallback {
        double limit;
        boolean resets;

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            return Map.of("user", principal.getName());
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            limit += type == ClientQuotaType.FETCH ? 1 : 0;
            return type == ClientQuotaType.FETCH ? limit : null;
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return resets;
        }

        @Override
        public boolean updateClusterMetadata(Cluster cluster) {
            return resets;
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }

    private void assertLimit(double limit) {
        assertThat(quotas.quotasOf(Identity.ANONYMOUS, "id"))
                .isEqualTo(Map.of(QuotaType.FETCH, new Tagged(Map.of("user", "ANONYMOUS"), limit)));
    }

    @Test
    void aLimitHoldsUntilAnUpdateOrAReset() {
        assertLimit(1);
        quotas.updateCluster(1, Map.of(), Map.of());
        quotas.updateQuota(QuotaType.PRODUCE, QuotaEntity.client("a", null), 5.0);
        assertLimit(1);
        quotas.updateQuota(QuotaType.FETCH, QuotaEntity.client("a", null), null);
        assertLimit(2);
        callback.resets = true;
        assertLimit(3);
        quotas.updateCluster(1, Map.of(), Map.of());
        callback.resets = false;
        assertLimit(4);
        assertLimit(4);
    }
}
