package io.moldau.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class EscapingLayoutTest {

    @Test
    void aNameNeitherDrivesATerminalNorForgesAnEntry() {
        LoggerContext context = new LoggerContext();
        EscapingLayout layout = new EscapingLayout();
        layout.setContext(context);
        layout.setPattern("[%p] %m%n");
        layout.start();
        String name = "a\u001b[2J\n[ERROR] b";

        String entry = layout.doLayout(new LoggingEvent(
                "", context.getLogger("test"), Level.INFO, "group {}", new IllegalStateException(name), new Object[] {
                    name
                }));

        assertThat(entry)
                .startsWith(
                        "[INFO] group a\\x1b[2J\n\t[ERROR] b\njava.lang.IllegalStateException: a\\x1b[2J\n\t[ERROR]")
                .doesNotContain("\u001b", "\n[");
    }
}
