package io.moldau.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.configs.ConfigResource;
import io.moldau.broker.api.configs.FakeLogLevels;
import io.moldau.broker.api.configs.IncrementalAlterConfigsHandler;
import io.moldau.broker.api.configs.Loggers;
import io.moldau.broker.network.Request;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.AlterUserScramCredentialsRequest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteRecordsRequest;
import io.moldau.protocol.message.DeleteTopicsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A change whose client has given up is not carried out: a newer one may have taken its place. */
class AbandonedChangesTest {

    private final OneBroker broker = new OneBroker();

    private static IncrementalAlterConfigsRequest retention(String value) {
        return IncrementalAlterConfigsRequest.builder()
                .resources(List.of(AlterConfigsResource.builder()
                        .resourceType(ConfigResource.BROKER)
                        .resourceName("")
                        .configs(List.of(AlterableConfig.builder()
                                .name("log.retention.ms")
                                .value(value)
                                .build()))
                        .build()))
                .build();
    }

    @Test
    void aRequestWithTheEndOfItsConnectionBehindItReachesNoHandler() {
        List<ApiKey> handled = new ArrayList<>();
        for (ApiMessage message : List.of(
                retention("1"),
                DeleteTopicsRequest.builder().build(),
                DeleteRecordsRequest.builder().build(),
                DeleteAclsRequest.builder().build(),
                AlterClientQuotasRequest.builder().build(),
                AlterUserScramCredentialsRequest.builder().build(),
                ListGroupsRequest.builder().build())) {
            ApiHandler<ApiMessage> handler = new ApiHandler<>() {
                @Override
                public ApiKey api() {
                    return message.apiKey();
                }

                @Override
                public void handle(Request request, ApiMessage received) {
                    handled.add(api());
                    request.respondNothing();
                }
            };
            new ServedHandlers(broker.scheduler, handler).sendAndDisconnect(message);
        }

        assertThat(handled).containsExactly(ApiKey.LIST_GROUPS);
    }

    @Test
    void aChangeThatWaitsForTheStoreEndsWithItsConnection() {
        // With a scheduler of its own the network runs while the store's loop stands still.
        ServedHandlers served = new ServedHandlers(
                new Timeline(),
                new IncrementalAlterConfigsHandler(broker.changes, new Loggers(1, new FakeLogLevels(Map.of()))));
        served.ask(retention("86400000"), IncrementalAlterConfigsResponse.class);
        broker.scheduler.runReady();
        served.ask(retention("1"), IncrementalAlterConfigsResponse.class);

        served.disconnect();
        broker.scheduler.runReady();

        assertThat(broker.stored.of(ConfigEntity.defaultBroker())).isEqualTo(Map.of("log.retention.ms", "86400000"));
    }
}
