package io.moldau.protocol.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogSafeTest {

    @Test
    void aClientCanNeitherForgeALineNorSendTerminalCodes() {
        assertThat(LogSafe.safe("a\nb\033[2J\\")).isEqualTo("a\\u000ab\\u001b[2J\\u005c");
    }

    @Test
    void aLongTextIsTruncated() {
        assertThat(LogSafe.safe("\n".repeat(30_000))).hasSizeLessThan(400);
    }
}
