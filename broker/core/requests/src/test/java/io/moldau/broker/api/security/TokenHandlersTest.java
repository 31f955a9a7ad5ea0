package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.config.AuthorizerConfig;
import io.moldau.config.TokenConfig;
import io.moldau.controller.store.StoreFixture;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateDelegationTokenRequest;
import io.moldau.protocol.message.CreateDelegationTokenRequest.CreatableRenewers;
import io.moldau.protocol.message.CreateDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenRequest;
import io.moldau.protocol.message.DescribeDelegationTokenRequest.DescribeDelegationTokenOwner;
import io.moldau.protocol.message.DescribeDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import io.moldau.protocol.message.ExpireDelegationTokenRequest;
import io.moldau.protocol.message.ExpireDelegationTokenResponse;
import io.moldau.protocol.message.RenewDelegationTokenRequest;
import io.moldau.protocol.message.RenewDelegationTokenResponse;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may do what with delegation tokens. */
class TokenHandlersTest extends StoreFixture {
    private static final TokenConfig CONFIG = new TokenConfig("secret", 10_000, 1_000, 2_000);

    private final AclFeed acls = new AclFeed(store, new AuthorizerConfig(true, Set.of(), false));
    private final TokenFeed feed = new TokenFeed(store, CONFIG);
    private final TokenWriter writer = new TokenWriter(CONFIG, feed, store, loop, scheduler.clock(), new Random(1));

    @BeforeEach
    void start() {
        ask(acls::start);
        ask(feed::start);
    }

    private ServedHandlers client(Identity identity, TokenConfig config) {
        return new ServedHandlers(scheduler, identity, acls, TokenGuard.handlers(config, feed, writer));
    }

    private ServedHandlers client(String user) {
        return client(Identity.of(Principal.user(user)), CONFIG);
    }

    private void allow(String user, AclOperation operation, ResourceType type, String name) {
        loop.call(() -> acls.update(
                Set.of(new ResourcePattern(type, name, PatternType.LITERAL)),
                (pattern, entries) -> entries.add(new AclEntry("User:" + user, "*", operation, PermissionType.ALLOW)),
                errors -> {}));
        scheduler.runReady();
    }

    private CreateDelegationTokenResponse create(String user, String owner, String renewerType) {
        return client(user)
                .ask(
                        new CreateDelegationTokenRequest(
                                "User", owner, List.of(new CreatableRenewers(renewerType, "renewer")), -1),
                        CreateDelegationTokenResponse.class)
                .response();
    }

    private List<DescribedDelegationToken> describe(String user, @Nullable List<DescribeDelegationTokenOwner> owners) {
        return client(user)
                .ask(new DescribeDelegationTokenRequest(owners), DescribeDelegationTokenResponse.class)
                .response()
                .tokens();
    }

    /** The errors of all four APIs, in a version that does not know requesters. */
    private static Stream<ErrorCode> errors(ServedHandlers client) {
        CreateDelegationTokenResponse created = client.ask(
                        CreateDelegationTokenRequest.builder().build(), 1, CreateDelegationTokenResponse.class)
                .response();
        return Stream.of(
                        created.errorCode(),
                        client.ask(new DescribeDelegationTokenRequest(null), 1, DescribeDelegationTokenResponse.class)
                                .response()
                                .errorCode(),
                        client.ask(
                                        new RenewDelegationTokenRequest(created.hmac(), -1),
                                        1,
                                        RenewDelegationTokenResponse.class)
                                .response()
                                .errorCode(),
                        client.ask(
                                        new ExpireDelegationTokenRequest(created.hmac(), -1),
                                        1,
                                        ExpireDelegationTokenResponse.class)
                                .response()
                                .errorCode())
                .map(ErrorCode::of);
    }

    @Test
    void aClientNeedsACredentialOfItsOwnAndTheBrokerASecretKey() {
        Principal alice = Principal.user("alice");
        assertThat(errors(client("alice"))).containsOnly(ErrorCode.NONE);
        assertThat(errors(client(Identity.ANONYMOUS, CONFIG)))
                .containsOnly(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
        assertThat(errors(client(new Identity(alice, true, Identity.NEVER), CONFIG)))
                .containsOnly(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
        assertThat(errors(client(Identity.of(alice), new TokenConfig("", 1, 1, 1))))
                .containsOnly(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
    }

    @Test
    void aTokenForAnotherOwnerNeedsAnAcl() {
        allow("admin", AclOperation.CREATE_TOKENS, ResourceType.USER, "User:alice");
        assertThat(create("admin", "bob", "User").errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED.code());
        assertThat(create("admin", "alice", "Group").errorCode()).isEqualTo(ErrorCode.INVALID_PRINCIPAL_TYPE.code());
        assertThat(create("admin", "alice", "User").principalName()).isEqualTo("alice");
        assertThat(describe("admin", null))
                .extracting(DescribedDelegationToken::tokenRequesterPrincipalName)
                .containsExactly("admin");
    }

    @Test
    void aClientSeesItsOwnTokensAndThoseThatAclsAllow() {
        allow(
                "one",
                AclOperation.DESCRIBE,
                ResourceType.DELEGATION_TOKEN,
                create("alice", "", "User").tokenId());
        allow("all", AclOperation.DESCRIBE_TOKENS, ResourceType.USER, "User:alice");
        create("alice", "", "User");
        create("bob", "", "User");
        Map.of("eve", 0, "one", 1, "all", 2, "alice", 2, "renewer", 3)
                .forEach((user, count) ->
                        assertThat(describe(user, null)).as(user).hasSize(count));
        assertThat(describe("renewer", List.of(new DescribeDelegationTokenOwner("User", "bob"))))
                .hasSize(1);
        assertThat(describe("renewer", List.of())).isEmpty();
    }
}
