package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.security.acl.ApiPermissions;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.FetchChangesRequest;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.QueryRequest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No quota slows down what only brokers may send, and nothing else is exempt. */
class BrokerRequestsTest {

    @Test
    void theRequestsOfQueriesAndRulesAreBrokers() {
        assertThat(BrokerRequests.includes(FetchRelationsRequest.builder().build(), 0))
                .isTrue();
        assertThat(BrokerRequests.includes(FetchChangesRequest.builder().build(), 0))
                .isTrue();
        assertThat(BrokerRequests.includes(QueryRequest.builder().build(), 0)).isFalse();
    }

    @Test
    void onlyTheVersionsThatVerifyATransactionAreBrokers() {
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder().build();
        assertThat(BrokerRequests.includes(request, 3)).isFalse();
        assertThat(BrokerRequests.includes(request, 4)).isTrue();
    }

    /** A backup comes from the command line, so quotas apply to it. */
    @Test
    void whatNeedsTheListenerOfBrokersIsExemptExceptABackup() {
        assertThat(Stream.of(ApiKey.values()).filter(api -> api.needsBrokerListener() && !api.isBetweenBrokers(0)))
                .containsExactly(ApiKey.READ_METADATA);
    }

    /** These two are Kafka's, which accepts them on every listener. */
    @Test
    void whatIsExemptNeedsClusterActionAndTheListenerOfBrokersExceptForTransactions() {
        assertThat(Stream.of(ApiKey.values()).filter(api -> api.isBetweenBrokers(api.highestVersion())))
                .allMatch(api -> ApiPermissions.of(api).has(Permission.CLUSTER_ACTION))
                .filteredOn(api -> !api.needsBrokerListener())
                .containsExactly(ApiKey.ADD_PARTITIONS_TO_TXN, ApiKey.WRITE_TXN_MARKERS);
    }
}
