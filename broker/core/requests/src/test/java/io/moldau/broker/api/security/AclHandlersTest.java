package io.moldau.broker.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.security.acl.AclFeed;
import io.moldau.config.AuthorizerConfig;
import io.moldau.controller.store.StoreFixture;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.CreateAclsRequest;
import io.moldau.protocol.message.CreateAclsRequest.AclCreation;
import io.moldau.protocol.message.CreateAclsResponse;
import io.moldau.protocol.message.DeleteAclsRequest;
import io.moldau.protocol.message.DeleteAclsRequest.DeleteAclsFilter;
import io.moldau.protocol.message.DeleteAclsResponse;
import io.moldau.protocol.message.DescribeAclsRequest;
import io.moldau.protocol.message.DescribeAclsResponse;
import io.moldau.protocol.message.DescribeAclsResponse.DescribeAclsResource;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** CreateAcls, DescribeAcls and DeleteAcls. */
class AclHandlersTest extends StoreFixture {

    private static final byte ANY = 1;
    private static final byte TOPIC = 2;

    private final AclFeed feed = new AclFeed(store, new AuthorizerConfig(true, Set.of(), false));
    private final ServedHandlers served = new ServedHandlers(
            scheduler,
            new CreateAclsHandler(feed, loop),
            new DescribeAclsHandler(feed),
            new DeleteAclsHandler(feed, loop));

    @BeforeEach
    void start() {
        ask(feed::start);
    }

    private static AclCreation.Builder acl(String topic) {
        return AclCreation.builder()
                .resourceType(TOPIC)
                .resourceName(topic)
                .principal("User:a")
                .host("*")
                .operation(AclOperation.READ.code())
                .permissionType(PermissionType.ALLOW.code());
    }

    private List<ErrorCode> create(AclCreation.Builder... acls) {
        return served
                .ask(
                        new CreateAclsRequest(
                                Stream.of(acls).map(AclCreation.Builder::build).toList()),
                        CreateAclsResponse.class)
                .response()
                .results()
                .stream()
                .map(result -> ErrorCode.of(result.errorCode()))
                .toList();
    }

    private List<String> describe(@Nullable String name, PatternType type) {
        return served
                .ask(
                        new DescribeAclsRequest(TOPIC, name, type.code(), null, null, ANY, ANY),
                        DescribeAclsResponse.class)
                .response()
                .resources()
                .stream()
                .map(DescribeAclsResource::resourceName)
                .toList();
    }

    private DeleteAclsResponse delete(String name, PatternType... types) {
        return served.ask(
                        new DeleteAclsRequest(Stream.of(types)
                                .map(type -> new DeleteAclsFilter(TOPIC, name, type.code(), null, null, ANY, ANY))
                                .toList()),
                        DeleteAclsResponse.class)
                .response();
    }

    @Test
    void invalidAclsAreRefusedEachByItself() {
        List<ErrorCode> errors = create(
                acl("t"),
                acl(""),
                acl(".."),
                acl("a/b"),
                acl("a\n"),
                acl("u").principal("a"),
                acl("u").operation(ANY),
                acl("u").permissionType(ANY),
                acl("u").resourceType(ANY),
                acl("u").resourcePatternType(ANY),
                acl("u").resourceType(ResourceType.CLUSTER.code()));

        assertThat(errors.get(0)).isEqualTo(ErrorCode.NONE);
        assertThat(errors.subList(1, errors.size())).containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(create(acl("u").operation((byte) 99))).containsExactly(ErrorCode.INVALID_REQUEST);
        assertThat(describe(null, PatternType.ANY)).containsExactly("t");
    }

    @Test
    void filtersSelectByNameOrByWhatApplies() {
        create(acl("orders"), acl("*"), acl("or").resourcePatternType(PatternType.PREFIXED.code()), acl("other"));

        assertThat(describe("orders", PatternType.MATCH)).containsExactly("*", "or", "orders");
        assertThat(describe("or", PatternType.ANY)).containsExactly("or");
        assertThat(describe("or", PatternType.LITERAL)).isEmpty();
        assertThat(delete("orders", PatternType.LITERAL, PatternType.MATCH).filterResults())
                .map(result -> result.matchingAcls().size())
                .containsExactly(1, 2);
        assertThat(describe(null, PatternType.ANY)).containsExactly("other");
    }

    @Test
    void aDeletionFailsWithoutZooKeeper() {
        create(acl("t"));
        store.suspend();

        assertThat(delete("t", PatternType.LITERAL).filterResults().get(0).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }
}
