package io.moldau.cli.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.protocol.message.AlterRulesRequest;
import io.moldau.protocol.message.DescribeRulesResponse;
import io.moldau.protocol.message.DescribeRulesResponse.DerivedRelation;
import io.moldau.protocol.message.DescribeRulesResponse.RuleFile;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuleCommandsTest {
    private static final String GAP = "broker 3 is missing: it is not live";

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();

    private void describe(List<String> gaps, @Nullable String failure, int rows, String... violations) {
        admin.rules.descriptions.add(new DescribeRulesResponse(
                (short) 0,
                gaps,
                List.of(new RuleFile("f", "# text\n")),
                List.of(
                        new DerivedRelation(
                                "sound", "f", "invariant", "All is well", failure, rows, List.of(violations)),
                        new DerivedRelation("helper", "f", "relation", "", null, 7, List.of()))));
    }

    private int invariants(String... arguments) {
        return console.run(c -> new InvariantsCheck(c, properties -> admin, duration -> {}), arguments);
    }

    @Test
    void waitsForACompleteCheck() {
        describe(List.of(GAP), null, 0);
        describe(List.of(), null, 0);
        assertThat(invariants()).isZero();
        assertThat(console.out()).isEqualTo("All 1 invariants hold.\n");
    }

    @Test
    void listsViolations() {
        describe(List.of(), null, 2, "group_id=\u001b");
        assertThat(invariants()).isOne();
        assertThat(console.out().lines())
                .containsExactly(
                        "sound is violated. All is well",
                        "  group_id=\\x1b",
                        "  all 2: moldau query 'select * from sound'");
    }

    @Test
    void aMissingBrokerIsNoSuccess() {
        describe(List.of(GAP), null, 0);
        assertThat(invariants("--format", "json")).isOne();
        assertThat(console.out()).contains("unknown").doesNotContain("holds");
        assertThat(console.err()).contains("the check is incomplete: " + GAP);
    }

    @Test
    void aRuleThatIsSwitchedOffIsNoSuccessAndIsListed() {
        describe(List.of(), "the rule at f:2:1 is switched off", 0);
        assertThat(invariants()).isOne();
        assertThat(console.run(c -> new RulesList(c, properties -> admin))).isZero();
        assertThat(console.out())
                .containsPattern("sound +invariant +- +the rule at f:2:1")
                .containsPattern("helper +relation +7");
    }

    @Test
    void checksLoadsShowsAndRemovesFiles(@TempDir Path directory) throws IOException {
        describe(List.of(), null, 0);
        String file = Files.writeString(directory.resolve("f"), "text").toString();
        console.run(c -> new RulesLoad(c, properties -> admin, true), file);
        console.run(c -> new RulesLoad(c, properties -> admin, false), file);
        console.run(c -> new RulesShow(c, properties -> admin), "f");
        console.run(c -> new RulesRemove(c, properties -> admin), "f");
        assertThat(console.run(c -> new RulesLoad(c, properties -> admin, false), file + "-missing"))
                .isOne();

        assertThat(console.out().lines()).containsExactly("f is valid.", "Loaded f.", "# text", "Removed f.");
        assertThat(admin.rules.changes)
                .containsExactly(
                        new AlterRulesRequest("f", "text", true),
                        new AlterRulesRequest("f", "text", false),
                        new AlterRulesRequest("f", null, false));
    }
}
