package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin.Answer;
import io.moldau.broker.relations.Row;
import io.moldau.report.QueryReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryAnswersTest {

    @Test
    void csvIsThatOfTheCommand() throws IOException {
        assertThat(body("csv", false)).isEqualTo("name,lag\n'=1+1,-1\n");
        assertThat(body("csv-raw", false)).isEqualTo("name,lag\n=1+1,-1\n");
    }

    @Test
    void aResultThatIsCutAndAnUnknownFormatAreRefused() {
        assertThatThrownBy(() -> body("csv", true)).hasMessageContaining("LIMIT");
        assertThatThrownBy(() -> body("xls", false)).hasMessage("format=xls is not json, csv or csv-raw");
    }

    private static String body(String format, boolean isCut) throws IOException {
        Answer answer = new Answer(List.of("name", "lag"), List.of(Row.of("=1+1", -1)), isCut, List.of());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        QueryAnswers.in(format)
                .apply(new QueryReport(PartialResult.complete(answer)))
                .body()
                .writeTo(bytes);
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
