package io.moldau.cli.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin.Answer;
import io.moldau.broker.relations.Row;
import io.moldau.cli.FakeConsole;
import io.moldau.report.FakeAdmin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class QueryCommandsTest {
    private static final Answer ANSWER = new Answer(
            List.of("name", "isr", "rate"),
            List.of(Row.of("a\"b", List.of(1, 2), 12_345_678.5), Row.of("", List.of(3), null)),
            false,
            List.of());

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();
    private final List<Duration> pauses = new ArrayList<>();

    private int query(PartialResult<Answer> answer, String... arguments) {
        admin.queries.answers.add(answer);
        return console.run(c -> new QueryCommand(c, settings -> admin, () -> Instant.EPOCH, this::pause), arguments);
    }

    /** The cluster is gone after the first pause and back after the second; the third ends the command. */
    private void pause(Duration duration) {
        pauses.add(duration);
        if (pauses.size() == 2) {
            admin.queries.answers.add(PartialResult.complete(ANSWER));
        } else if (pauses.size() == 3) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void csvQuotesWhatItMustAndTellsEmptyFromUnknown() {
        assertThat(query(PartialResult.complete(ANSWER), "select", "--format", "csv"))
                .isZero();
        assertThat(console.out().lines()).containsExactly("name,isr,rate", "\"a\"\"b\",\"1,2\",12345678.5", "\"\",3,");
    }

    @Test
    void csvIsForSpreadsheetsUnlessItIsRaw() {
        Answer formula = new Answer(List.of("name"), List.of(Row.of("=1+1\u001b")), false, List.of());

        query(PartialResult.complete(formula), "select", "--format", "csv");
        query(PartialResult.complete(formula), "select", "--format", "csv-raw");

        assertThat(console.out()).isEqualTo("name\n'=1+1\\x1b\nname\n=1+1\u001b\n");
    }

    @Test
    void aMissingBrokerMakesTheAnswerPartial() {
        assertThat(query(
                        new PartialResult<>(ANSWER, new TreeMap<>(Map.of(3, "3 is down"))),
                        "select",
                        "--format",
                        "json"))
                .isEqualTo(1);
        assertThat(console.out()).endsWith("{\"name\":\"\",\"isr\":[3],\"rate\":null}]\n");
        assertThat(console.err().lines()).containsExactly("moldau: 3 is down", "moldau: the answer is partial");
    }

    @Test
    void cutAndHiddenRowsAreNamed() {
        assertThat(query(
                        PartialResult.complete(new Answer(ANSWER.columns(), ANSWER.rows(), true, List.of("topics"))),
                        "select"))
                .isEqualTo(1);
        assertThat(console.err()).contains("ends after 2 rows", "ACLs hide some rows of topics");
    }

    @Test
    void watchingOutlastsAFailure() {
        int status = query(PartialResult.complete(ANSWER), "select", "--watch", "2s");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(status).isZero();
        assertThat(pauses).containsOnly(Duration.ofSeconds(2));
        assertThat(console.out().lines())
                .filteredOn(line -> line.startsWith("NAME"))
                .hasSize(2);
        assertThat(console.err()).isEqualTo("moldau: no answer\n");
    }

    @Test
    void anIntervalNeedsAUnit() {
        assertThat(query(PartialResult.complete(ANSWER), "select", "--watch", "2"))
                .isEqualTo(1);
        assertThat(console.err()).contains("such as 500ms, 2s or 1m");
    }

    @Test
    void theSchemaHasMeanings() {
        assertThat(console.run(c -> new SchemaCommand(c, settings -> admin))).isZero();
        assertThat(console.out()).isEqualTo("topics: A topic\n  topic   text  Its name\n\n");
        assertThat(console.run(c -> new SchemaCommand(c, settings -> admin), "topic"))
                .isEqualTo(1);
        assertThat(console.err()).contains("there is no relation topic; there are: topics");
    }
}
