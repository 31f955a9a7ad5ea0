package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsRequest.AclCreation;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DescribeClientQuotasRequest;
import io.moldau.protocol.message.DescribeClientQuotasRequest.ComponentData;
import io.moldau.protocol.message.DescribeClientQuotasResponse;
import io.moldau.protocol.message.DescribeClientQuotasResponse.EntityData;
import io.moldau.protocol.message.DescribeClientQuotasResponse.ValueData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients are told the quotas and credentials that ZooKeeper has, and why the rest is refused. */
class SecurityHandlersTest extends StoreFixture {

    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    private final ServedHandlers served = new ServedHandlers(scheduler, handlers());

    private ApiHandler<?>[] handlers() {
        List<ApiHandler<?>> handlers = new ArrayList<>(RefusedApi.all());
        handlers.add(new CreateAclsHandler(null, loop));
        handlers.add(new DescribeClientQuotasHandler(store, loop));
        return handlers.toArray(ApiHandler<?>[]::new);
    }

    @BeforeEach
    void storeSettings() {
        String credential = "salt=c2FsdA==,stored_key=a2V5,server_key=a2V5,iterations=";
        put("/config/users/al%40ice", Map.of("SCRAM-SHA-512", credential + 8192, "producer_byte_rate", "1000"));
        put("/config/users/al%40ice/clients", Map.of());
        put("/config/users/al%40ice/clients/app", Map.of("request_percentage", "12.5"));
        put("/config/users/bob", Map.of("SCRAM-SHA-256", credential + 4096));
        put("/config/clients/<default>", Map.of("consumer_byte_rate", "2000"));
        put("/config/ips/127.0.0.1", Map.of("connection_creation_rate", "3"));
    }

    private void put(String path, Map<String, String> settings) {
        write(store, StoreOp.create(path, ConfigNode.encode(settings)));
    }

    private DescribeClientQuotasResponse quotas(boolean strict, ComponentData... components) {
        return served.ask(
                        new DescribeClientQuotasRequest(List.of(components), strict),
                        DescribeClientQuotasResponse.class)
                .response();
    }

    private static List<String> texts(DescribeClientQuotasResponse response) {
        assertThat(response.errorCode()).isZero();
        return Objects.requireNonNull(response.entries()).stream()
                .map(entry ->
                        entry.entity().stream().map(SecurityHandlersTest::text).toList() + " "
                                + entry.values().stream()
                                        .map(SecurityHandlersTest::text)
                                        .toList())
                .toList();
    }

    private static String text(EntityData entity) {
        return entity.entityType() + "=" + entity.entityName();
    }

    private static String text(ValueData quota) {
        return quota.key() + "=" + quota.value();
    }

    @Test
    void listsTheQuotasThatMatchEveryComponent() {
        String user = "[user=al@ice] [producer_byte_rate=1000.0]";
        String clientOfUser = "[client-id=app, user=al@ice] [request_percentage=12.5]";
        String anyClient = "[client-id=null] [consumer_byte_rate=2000.0]";
        String address = "[ip=127.0.0.1] [connection_creation_rate=3.0]";

        assertThat(texts(quotas(false))).containsExactlyInAnyOrder(user, clientOfUser, anyClient, address);
        assertThat(texts(quotas(false, new ComponentData("user", EXACT, "al@ice"))))
                .containsExactlyInAnyOrder(user, clientOfUser);
        assertThat(texts(quotas(true, new ComponentData("user", ANY, null)))).containsExactly(user);
        assertThat(texts(quotas(true, new ComponentData("client-id", DEFAULT, null))))
                .containsExactly(anyClient);
        assertThat(texts(quotas(true, new ComponentData("user", EXACT, "bob")))).isEmpty();
    }

    @Test
    void refusesFiltersThatNoQuotaCanMatch() {
        assertThat(quotas(false, new ComponentData("planet", ANY, null)).errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        for (ComponentData[] components : new ComponentData[][] {
            {new ComponentData("user", ANY, null), new ComponentData("user", DEFAULT, null)},
            {new ComponentData("user", ANY, null), new ComponentData("ip", ANY, null)},
            {new ComponentData("user", EXACT, null)},
            {new ComponentData("user", (byte) 7, null)}
        }) {
            assertThat(quotas(false, components).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        }
    }

    @Test
    void refusesEachPartOfARequestWithAReason() {
        AclCreation acl = AclCreation.builder().resourceName("t").build();
        CreateAclsResponse acls = served.ask(new CreateAclsRequest(List.of(acl, acl)), CreateAclsResponse.class)
                .response();

        assertThat(acls.results())
                .hasSize(2)
                .allMatch(result -> result.errorCode() == ErrorCode.SECURITY_DISABLED.code());
    }
}
