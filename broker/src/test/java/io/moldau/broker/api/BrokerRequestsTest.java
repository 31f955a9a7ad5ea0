package io.moldau.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.message.FetchChangesRequest;
import io.moldau.protocol.message.FetchRelationsRequest;
import io.moldau.protocol.message.QueryRequest;
import org.junit.jupiter.api.Test;

/** No quota slows down what only brokers may send. */
class BrokerRequestsTest {

    @Test
    void theRequestsOfQueriesAndRulesAreBrokers() {
        assertThat(BrokerRequests.includes(FetchRelationsRequest.builder().build(), 0))
                .isTrue();
        assertThat(BrokerRequests.includes(FetchChangesRequest.builder().build(), 0))
                .isTrue();
        assertThat(BrokerRequests.includes(QueryRequest.builder().build(), 0)).isFalse();
    }
}
