package io.moldau.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerPatternsTest {

    @ParameterizedTest
    @ValueSource(strings = {"shop\\..*", "(?:a|b)-\\d{1,3}", "^logs[-._a-z]+?$", "(eu|us)[^x]\\w*"})
    void leavesCommonSyntaxToTheCoordinator(String pattern) {
        assertThat(BrokerPatterns.meansTheSame(Pattern.compile(pattern), true)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "(?!a)b", "(a)\\1", "a*+", "[a-z&&[^x]]", "[[:alpha:]]", "(?i)a", "a{1001}", "\\Qa\\E"})
    void keepsOtherSyntax(String pattern) {
        assertThat(BrokerPatterns.meansTheSame(Pattern.compile(pattern), false)).isFalse();
    }

    @Test
    void keepsAPatternWithFlags() {
        assertThat(BrokerPatterns.meansTheSame(Pattern.compile("a", Pattern.CASE_INSENSITIVE), false))
                .isFalse();
    }

    @Test
    void keepsAPatternFromWhichInternalTopicsAreExcluded() {
        assertThat(BrokerPatterns.meansTheSame(Pattern.compile(".*"), true)).isFalse();
        assertThat(BrokerPatterns.meansTheSame(Pattern.compile(".*"), false)).isTrue();
    }
}
