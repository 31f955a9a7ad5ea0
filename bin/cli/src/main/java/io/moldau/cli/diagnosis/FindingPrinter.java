package io.moldau.cli.diagnosis;

import io.moldau.cli.common.Console;
import io.moldau.report.Untrusted;
import io.moldau.report.health.Finding;
import java.io.PrintStream;
import java.util.List;

/** Prints findings for people. */
final class FindingPrinter {

    private FindingPrinter() {}

    /** Prints three lines for each finding: what is wrong, why that matters, and what to do. */
    static void print(List<Finding> findings, Console console) {
        PrintStream out = console.out();
        for (Finding finding : findings) {
            String severity = console.colored(
                    finding.severity().label(), finding.severity().color());
            out.println(severity + ": " + Untrusted.visible(finding.problem()));
            out.println("  why it matters: " + Untrusted.visible(finding.effect()));
            out.println("  what to do: " + Untrusted.visible(finding.remedy()));
        }
    }
}
