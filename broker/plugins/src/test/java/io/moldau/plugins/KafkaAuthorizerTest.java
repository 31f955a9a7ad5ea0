package io.moldau.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.broker.security.acl.AuthorizerPort.Question;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsRequest.AclCreation;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

/** What AuthorizerPluginDifferentialIT cannot compare with Kafka. */
class KafkaAuthorizerTest {

    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final byte LITERAL = 3;
    private static final List<Question> READ =
            List.of(new Question(AclOperation.READ, ResourceType.TOPIC, "orders", 1, true, true));

    /** An authorizer each of whose methods computes its result from its arguments. */
    private static KafkaAuthorizer answering(Function<Object[], Object> method) {
        return new KafkaAuthorizer((Authorizer) Proxy.newProxyInstance(
                Authorizer.class.getClassLoader(),
                new Class<?>[] {Authorizer.class},
                (proxy, called, arguments) -> method.apply(arguments)));
    }

    private static Caller caller(ApiKey api) {
        return new Caller(
                Identity.ANONYMOUS,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                "A",
                SecurityProtocol.PLAINTEXT,
                false,
                new RequestHeader(api, (short) 0, 1, null),
                "unknown",
                "unknown");
    }

    private static Endpoint endpoint(String listener) {
        return new Endpoint(listener, org.apache.kafka.common.security.auth.SecurityProtocol.PLAINTEXT, "host", 1);
    }

    @Test
    void aListenerIsReadyWithItsFutureOrElseWithAll() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        KafkaAuthorizer authorizer = answering(arguments -> Map.of(endpoint("A"), first, endpoint("B"), second));
        assertThat(authorizer.ready("A")).isNotDone();

        authorizer.start(new AuthorizerAdapter.ServerInfo(
                new ClusterResource("id"), 1, List.of(endpoint("A")), endpoint("A"), List.of()));
        assertThat(authorizer.ready("A")).isNotDone();
        first.complete(null);
        assertThat(authorizer.ready("A")).isCompleted();
        assertThat(authorizer.ready("C")).isNotDone();

        second.completeExceptionally(new IllegalStateException("no rules"));
        assertThat(authorizer.ready("B")).isCompletedExceptionally();
        assertThat(authorizer.ready("C")).isCompletedExceptionally();
    }

    @Test
    void anApiThatKafkaLacksAppearsAsEnvelope() {
        List<Integer> types = new ArrayList<>();
        KafkaAuthorizer authorizer = answering(arguments -> {
            types.add(((AuthorizableRequestContext) arguments[0]).requestType());
            return List.of(AuthorizationResult.ALLOWED);
        });

        assertThat(authorizer.authorize(caller(ApiKey.FETCH), READ)).containsExactly(true);
        assertThat(authorizer.authorize(caller(ApiKey.SCAN), READ)).containsExactly(true);
        assertThat(types).containsExactly((int) ApiKeys.FETCH.id, (int) ApiKeys.ENVELOPE.id);
    }

    @Test
    void aMissingResultIsAFailure() {
        assertThatThrownBy(() -> answering(arguments -> List.of()).authorize(caller(ApiKey.FETCH), READ))
                .hasMessageContaining("0 results for 1 actions");
    }

    @Test
    void onlyTheMessageOfAKnownErrorReachesTheClient() {
        DescribeAclsRequest all = new DescribeAclsRequest(ANY, null, ANY, null, null, ANY, ANY);

        assertThatThrownBy(() -> answering(arguments -> {
                            throw new InvalidRequestException("name a topic");
                        })
                        .describe(all))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_REQUEST))
                .hasMessage("name a topic");
        assertThatThrownBy(() -> answering(arguments -> {
                            throw new IllegalStateException("a secret");
                        })
                        .describe(all))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR))
                .hasMessageNotContaining("secret");
    }

    @Test
    void anAclWithAnUnknownCodeOrAnyIsRefused() {
        KafkaAuthorizer authorizer = answering(arguments -> List.of());
        for (byte operation : new byte[] {ANY, 99}) {
            var request = new CreateAclsRequest(
                    List.of(new AclCreation(TOPIC, "orders", LITERAL, "User:a", "*", operation, (byte) 3)));

            assertThatThrownBy(() -> authorizer.create(caller(ApiKey.CREATE_ACLS), request))
                    .isInstanceOfSatisfying(
                            ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_REQUEST));
        }
    }
}
