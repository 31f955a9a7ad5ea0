package io.moldau.broker.pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class NameFilterTest {

    @Test
    void theWholeNameHasToMatch() {
        assertThat(NameFilter.matching("job-\\d", List.of("job-1", "job-12", "a-job-1"), name -> name))
                .containsExactly("job-1");
    }

    @Test
    void whatIsMalformedOrPastABoundIsRefused() {
        List<String> names = Collections.nCopies(100, "a".repeat(30_000));
        for (String pattern : List.of("(", "b".repeat(1_001), "((a{900}){900}){900}", "(a?){200}")) {
            assertThatThrownBy(() -> NameFilter.matching(pattern, names, name -> name))
                    .isInstanceOfSatisfying(
                            ApiException.class,
                            e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_REGULAR_EXPRESSION));
        }
    }
}
