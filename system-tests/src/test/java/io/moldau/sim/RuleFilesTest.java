package io.moldau.sim;

import static io.moldau.sim.RuledCluster.LIMIT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.AlterRulesRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Rule files in a running cluster, and what the controller says when it cannot see everything. */
@ExtendWith(QuietLog.class)
class RuleFilesTest {
    private static final String SIZES =
            "gauge sizes(topic: text, n: integer). sizes(T, count()) :- replicas(topic: T).";

    private final RuledCluster cluster = new RuledCluster();
    private final World world = cluster.world;

    /** Returns "done" or the error, once a change has had time to take effect. */
    private String alter(String file, @Nullable String text, boolean validateOnly) {
        CompletableFuture<String> answer = cluster.broker(cluster.other())
                .part(RelationGraph.class)
                .rules()
                .alter(new AlterRulesRequest(file, text, validateOnly))
                .handle((done, error) -> error == null ? "done" : String.valueOf(error.getMessage()));
        world.runFor(3_000);
        return answer.getNow("no answer");
    }

    /** The rows of a relation as a query on another broker than the controller gets them, and why any are missing. */
    private String query(String name) {
        RelationGraph relations = cluster.broker(cluster.other()).part(RelationGraph.class);
        Source<?> source = relations.catalog().sources().get(name);
        if (source == null) {
            return "unknown";
        }
        CompletableFuture<Gathered> answer = new CompletableFuture<>();
        relations.gatherer().gather(List.of(source.relation()), LIMIT_MS, answer::complete);
        world.runUntil(answer::isDone, LIMIT_MS, name);
        Gathered gathered = answer.join();
        return gathered.rows(name) + String.join("", gathered.missing().values());
    }

    @Test
    void aFileIsCheckedLoadedReplacedAndRemovedAndABadChangeKeepsTheOldRules() {
        assertThat(alter("a", SIZES, true)).isEqualTo("done");
        assertThat(query("sizes")).isEqualTo("unknown");
        assertThat(alter("a", SIZES, false)).isEqualTo("done");
        assertThat(alter("b", "relation big(topic: text). big(T) :- sizes(T, N), N > 5.", false))
                .isEqualTo("done");

        assertThat(alter("a", SIZES.replace("topic: T", "name: T"), false))
                .contains("a:1:69: replicas has no column name");
        assertThat(alter("a", null, false)).contains("b:1:38: there is no relation sizes");
        assertThat(alter("invariants.rules", "", false)).contains("cannot be replaced");
        assertThat(alter("c", "#".repeat(300_000), false)).contains("at most 262144 bytes");
        assertThat(query("big")).isEqualTo("[[orders]]");

        assertThat(alter("a", SIZES.replace("replicas", "partitions"), false)).isEqualTo("done");
        assertThat(query("sizes")).isEqualTo("[[orders, 2]]");
        assertThat(alter("b", null, false)).isEqualTo("done");
        assertThat(query("big")).isEqualTo("unknown");
    }

    @Test
    void theExampleOfTheGuideWorks() throws IOException {
        String guide = Files.readString(Path.of("../docs/operate/rules.md"));
        world.operator().createTopic("single", 1, 1, Map.of());
        world.operator().createTopic("tmp", 1, 1, Map.of());
        assertThat(alter("shop.rules", guide.split("```prolog", -1)[1].split("```", -1)[0], false))
                .isEqualTo("done");
        assertThat(RuledCluster.violations(world)).containsExactly("replicated topic=single");
    }

    @Test
    void onlyAClientThatMayAlterTheClusterSeesTextsAndViolations() throws IOException {
        AuthorizingCluster secured = new AuthorizingCluster(1, 2_000);
        secured.world.broker(1).disk().createDirectory("secret-0");
        secured.world.runFor(5_000);
        assertThat(secured.ask(ApiKey.DESCRIBE_RULES, 0, "")).contains("secret-0", ":-");
        secured.allowOnly(Permission.DESCRIBE_CLUSTER);
        assertThat(secured.ask(ApiKey.DESCRIBE_RULES, 0, "")).contains("rows=1").doesNotContain("secret-0", ":-");
    }

    @Test
    void theNextControllerEvaluatesTheSameFiles() {
        alter("a", SIZES, false);
        SimNode first = world.broker(cluster.controller());
        first.kill();
        world.runFor(15_000);
        assertThat(cluster.report().gaps()).containsExactly("broker " + first.id() + " is missing: it is not live");
        first.start();
        cluster.awaitCompleteCheck();
        assertThat(query("sizes")).isEqualTo("[[orders, 6]]");
    }

    @Test
    void aPausedBrokerIsAGapAndItsRowsReturnWithIt() {
        alter("a", SIZES, false);
        SimNode paused = world.broker(cluster.other() % 3 + 1);
        cluster.awaitCompleteCheck();
        paused.pause();
        world.runUntil(() -> !cluster.report().isComplete(), 5_000, "a gap");
        assertThat(query("sizes")).startsWith("[[orders, 4]]").contains("broker " + paused.id() + " is missing");
        assertThat(query("leader_in_isr"))
                .contains("broker " + paused.id() + " is missing: it has not answered in time");
        paused.resume();
        cluster.awaitCompleteCheck();
        assertThat(query("sizes")).isEqualTo("[[orders, 6]]");
    }

    @Test
    void anEndlessRuleIsNamedAndTheInvariantsGoOn() {
        alter("a", "relation up(n: integer). up(0).\nup(N + 1) :- up(N).", false);
        world.runFor(2_000);
        assertThat(query("up")).contains("the rule at a:2:1 is switched off");
        assertThat(query("leader_in_isr")).isEqualTo("[]");
    }

    @Test
    void storedFilesThatAreNotValidAreAGapUntilTheyAreRemoved() {
        cluster.commit(
                StoreOp.create(RulesNode.PATH, new RulesNode(new TreeMap<>(Map.of("a", "?", "b", "?"))).encode()));
        world.runFor(5_000);
        assertThat(cluster.report().gaps()).singleElement().asString().contains("not in force: a:1:1");
        assertThat(alter("a", null, false)).isEqualTo("done");
        assertThat(alter("b", null, false)).isEqualTo("done");
        cluster.awaitCompleteCheck();
    }
}
