package io.moldau.server.logging;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.moldau.report.Untrusted;

/**
 * Keeps the names that clients choose from driving the terminal of whoever reads the log, and from passing for an entry
 * of their own: only the first line of an entry begins with a bracket.
 */
final class EscapingLayout extends PatternLayout {

    @Override
    public String doLayout(ILoggingEvent event) {
        return Untrusted.visibleText(super.doLayout(event)).replace("\n[", "\n\t[");
    }
}
