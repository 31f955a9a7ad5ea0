package io.moldau.broker.inspect.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.Fragment;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.AclImage;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.broker.security.acl.AuthorizerPort.Caller;
import io.moldau.broker.security.acl.AuthorizerPort.Question;
import io.moldau.broker.security.acl.Grants;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.security.acl.PluginAuthorizer;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.AuthorizerConfig;
import io.moldau.config.QueryConfig;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.QueryRequest;
import io.moldau.protocol.message.QueryResponse;
import io.moldau.protocol.message.QueryResponse.MissingBroker;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueriesTest {
    private static final View<String> BY_TOPIC = View.<String>named("r", "").text("topic", "", name -> name);

    private final Timeline scheduler = new Timeline();
    private final Catalog catalog = new Catalog();
    private final List<String> evaluated = new ArrayList<>();
    private final Queries queries = new Queries(
            catalog,
            (relations, timeoutMs, done) -> done.accept(new Gathered(List.of(
                    new Fragment("r", 1, 0, List.of(Row.of("open"), Row.of("secret")), null),
                    Fragment.missing("r", 2, "it is not live")))),
            new EchoEngine(),
            scheduler.loop("controller"),
            scheduler.background(),
            new QueryConfig(true, 1_000, 10, 0));

    /** Answers every query with all rows that it gets. */
    private final class EchoEngine implements SqlEngine {
        @Override
        public CompletableFuture<List<Relation>> resolve(String sql, List<Relation> schema) {
            return CompletableFuture.completedFuture(schema);
        }

        @Override
        public CompletableFuture<QueryResult> evaluate(String sql, Map<Relation, List<Row>> tables, int maxBytes) {
            evaluated.add(sql);
            return CompletableFuture.completedFuture(new QueryResult(
                    List.of("c"),
                    RowCodec.encode(
                            tables.values().stream().flatMap(List::stream).toList()),
                    false));
        }
    }

    private QueryResponse ask(View<String> view, Access access, Permission... needed) {
        catalog.register(() ->
                List.of(new Source<>(view, Source.Scope.EACH_BROKER, List.of(needed), CompletableFuture::new, null)));
        CompletableFuture<QueryResponse> response = queries.answer(new QueryRequest("", 1), access);
        scheduler.advanceUntil(response::isDone, 1_000);
        return response.join();
    }

    private static Access mayDescribeOpen(ResourceType type) {
        AclImage acls = new AclImage(new AuthorizerConfig(true, Set.of(), false))
                .with(
                        new ResourcePattern(type, "open", PatternType.LITERAL),
                        List.of(new AclEntry("User:*", "*", AclOperation.DESCRIBE, PermissionType.ALLOW)));
        return Access.of(acls, Principal.ANONYMOUS, InetAddress.getLoopbackAddress(), ApiKey.QUERY);
    }

    @Test
    void namesTheBrokersThatAreMissing() {
        QueryResponse response = ask(BY_TOPIC, Access.UNRESTRICTED);
        assertThat(RowCodec.decode(response.rows())).hasSize(2);
        assertThat(response.filteredRelations()).isEmpty();
        assertThat(response.missing()).containsExactly(new MissingBroker(2, "it is not live"));
    }

    @ParameterizedTest
    @CsvSource({"topic, TOPIC", "group_id, GROUP", "transactional_id, TRANSACTIONAL_ID"})
    void theEngineGetsOnlyRowsThatTheClientMayDescribe(String column, ResourceType type) {
        QueryResponse response = ask(View.<String>named("r", "").text(column, "", name -> name), mayDescribeOpen(type));
        assertThat(RowCodec.decode(response.rows())).containsExactly(Row.of("open"));
        assertThat(response.filteredRelations()).containsExactly("r");
    }

    @Test
    void aPluginDecidesOnTheRelationAndOnItsRows() {
        QueryResponse response = ask(BY_TOPIC, byPlugin(name -> !name.equals("secret")), Permission.ALTER_CLUSTER);
        assertThat(RowCodec.decode(response.rows())).containsExactly(Row.of("open"));

        CompletableFuture<QueryResponse> refused = queries.answer(new QueryRequest("", 1), byPlugin(name -> false));
        scheduler.advanceUntil(refused::isDone, 1_000);
        assertThat(refused.join().errorCode()).isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
    }

    private Access byPlugin(Predicate<String> allows) {
        AuthorizerPort port = new AuthorizerPort() {
            @Override
            public CompletableFuture<Void> ready(String listener) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public List<Boolean> authorize(Caller caller, List<Question> questions) {
                return questions.stream()
                        .map(question -> allows.test(question.name()))
                        .toList();
            }

            @Override
            public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
                return false;
            }
        };
        SimClock clock = new SimClock(scheduler);
        var caller = new AuthorizerPort.Caller(
                Identity.ANONYMOUS,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                "L",
                SecurityProtocol.PLAINTEXT,
                false,
                new RequestHeader(ApiKey.QUERY, (short) 0, 1, "c"),
                "",
                "");
        return new PluginAuthorizer(
                        new Plugin<>("key", "Class", port, lane -> scheduler.background(), clock, 500), clock, 0)
                .accessOf(caller, new Grants());
    }

    @Test
    void aRelationMayNeedMoreOnItsTopics() {
        assertThat(RowCodec.decode(ask(BY_TOPIC, mayDescribeOpen(ResourceType.TOPIC), Permission.READ_TOPIC)
                        .rows()))
                .isEmpty();
    }

    @Test
    void aRelationMayNeedMoreOnTheCluster() {
        assertThat(ask(BY_TOPIC, mayDescribeOpen(ResourceType.TOPIC), Permission.ALTER_CLUSTER)
                        .errorMessage())
                .isEqualTo("the relation r needs Alter on the cluster");
        assertThat(evaluated).isEmpty();
    }

    @Test
    void queriesWaitInABoundedQueueUnlessTheyAreCancelled() {
        List<CompletableFuture<QueryResponse>> responses = IntStream.rangeClosed(0, Queries.MAX_QUERIES)
                .mapToObj(number -> queries.answer(new QueryRequest("q" + number, 1), Access.UNRESTRICTED))
                .toList();
        responses.get(2).cancel(false);
        scheduler.advanceUntil(() -> responses.stream().allMatch(CompletableFuture::isDone), 1_000);
        assertThat(evaluated).containsExactly("q0", "q1", "q3", "q4", "q5", "q6", "q7");
        assertThat(responses.get(Queries.MAX_QUERIES).join().errorMessage()).contains("try again later");
    }
}
