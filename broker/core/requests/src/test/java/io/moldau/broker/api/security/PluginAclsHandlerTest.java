package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PluginMetric;
import io.moldau.broker.security.acl.AclAdminPort;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AskAuthorizerRequest;
import io.moldau.protocol.message.AskAuthorizerRequest.AuthorizerQuestion;
import io.moldau.protocol.message.AskAuthorizerResponse;
import io.moldau.protocol.message.AskAuthorizerResponse.AuthorizerAnswer;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The requests about ACLs, and AskAuthorizer, on a broker whose authorizer is a plug-in. */
class PluginAclsHandlerTest {

    private static final byte ANY = 1;
    private static final DescribeAclsRequest ALL = new DescribeAclsRequest(ANY, null, ANY, null, null, ANY, ANY);
    private static final AuthorizerQuestion READ =
            new AuthorizerQuestion(ResourceType.TOPIC.code(), "orders", AclOperation.READ.code());

    private final Timeline timeline = new Timeline();
    private final HeldCalls threads = new HeldCalls(timeline.background());
    private final Fake fake = new Fake();
    private final Plugin<AclAdminPort> acls = threads.offer(fake, timeline.clock());
    private final ServedHandlers served = serve();

    private ServedHandlers serve() {
        List<ApiHandler<?>> handlers = new ArrayList<>(PluginAclsHandler.all(acls, timeline.loop("store")));
        handlers.add(new AskAuthorizerHandler(threads.offer(fake, timeline.clock())));
        return new ServedHandlers(timeline, Identity.ANONYMOUS, null, handlers);
    }

    private ErrorCode describe() {
        return ErrorCode.of(
                served.ask(ALL, DescribeAclsResponse.class).response().errorCode());
    }

    private AskAuthorizerResponse ask(String principal, @Nullable String host, List<AuthorizerQuestion> questions) {
        return served.ask(new AskAuthorizerRequest(principal, host, questions), 0, AskAuthorizerResponse.class)
                .response();
    }

    @Test
    void aRefusalIsNoFaultOfThePlugin() {
        assertThat(describe()).isEqualTo(ErrorCode.NONE);
        fake.failure = new ApiException(ErrorCode.POLICY_VIOLATION);
        assertThat(describe()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(acls.counts().get(PluginMetric.ERRORS)).isZero();

        fake.failure = new IllegalStateException();
        assertThat(describe()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
        assertThat(acls.counts().get(PluginMetric.ERRORS)).isOne();
    }

    @Test
    void aCallThatHangsTimesOut() {
        threads.hold("DESCRIBE_ACLS of User:ANONYMOUS");
        var answer = served.ask(ALL, DescribeAclsResponse.class);
        assertThat(answer.isThere()).isFalse();

        timeline.advance(HeldCalls.TIMEOUT_MS + 1_000);

        assertThat(answer.response().errorCode()).isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
    }

    @Test
    void asksAboutAnotherPrincipalAtAnotherHost() {
        assertThat(ask("User:alice", "10.0.0.1", List.of(READ)).answers()).containsExactly(new AuthorizerAnswer(true));
        assertThat(ask("User:bob", "10.0.0.1", List.of(READ)).answers()).containsExactly(new AuthorizerAnswer(false));
        assertThat(ask("User:alice", null, List.of(READ)).answers()).containsExactly(new AuthorizerAnswer(false));
    }

    @Test
    void refusesBadQuestions() {
        assertThat(ask("alice", null, List.of(READ)).errorMessage()).contains("Type:name");
        assertThat(ask("User:alice", "a name", List.of(READ)).errorMessage()).contains("IP address");
        assertThat(ask("User:alice", null, List.of(new AuthorizerQuestion(ANY, "", ANY)))
                        .errorMessage())
                .contains("ANY");
        assertThat(ask("User:alice", null, Collections.nCopies(1_001, READ)).errorMessage())
                .contains("at most 1000");
    }

    /** Allows everything to alice at 10.0.0.1, and has no ACLs. */
    private static final class Fake implements AuthorizerPort, AclAdminPort {

        @Nullable
        RuntimeException failure;

        @Override
        public DescribeAclsResponse describe(DescribeAclsRequest request) {
            if (failure != null) {
                throw failure;
            }
            return DescribeAclsResponse.builder().build();
        }

        @Override
        public CreateAclsResponse create(Caller caller, CreateAclsRequest request) {
            return CreateAclsResponse.builder().build();
        }

        @Override
        public DeleteAclsResponse delete(Caller caller, DeleteAclsRequest request) {
            return DeleteAclsResponse.builder().build();
        }

        @Override
        public CompletableFuture<Void> ready(String listener) {
            return CompletableFuture.allOf();
        }

        @Override
        public List<Boolean> authorize(Caller caller, List<Question> questions) {
            return List.of(caller.identity().principal().name().equals("alice")
                    && caller.peer().getAddress().getHostAddress().equals("10.0.0.1"));
        }

        @Override
        public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
            return false;
        }
    }
}
