package io.moldau.sim;

import io.moldau.report.health.Finding;
import io.moldau.report.health.HealthReport;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Ties the commands that health advises to the steps that run them, so that the enumeration tries new advice too. */
final class Advice {

    private static final Pattern COMMAND = Pattern.compile("moldau( [a-z]+){1,2}");

    private static final Map<String, OperatorStep> STEPS = Map.of(
            "moldau partition elect",
            OperatorStep.ELECT_UNCLEAN,
            "moldau partition reassign",
            OperatorStep.REASSIGN,
            "moldau recover",
            OperatorStep.RECOVER,
            "moldau recover confirm",
            OperatorStep.CONFIRM,
            "moldau log adopt",
            OperatorStep.ADOPT,
            "moldau remote own",
            OperatorStep.OWN_BUCKET,
            "moldau remote restore",
            OperatorStep.RESTORE_TOPIC,
            "moldau config set",
            OperatorStep.LOWER_MINIMUM);

    /** These only read, or are the user's order to delete. */
    private static final List<String> WITHOUT_STEP = List.of(
            "moldau log strays",
            "moldau doctor",
            "moldau log audit",
            "moldau txn find",
            "moldau job list",
            "moldau log discard");

    private Advice() {}

    /** Fails if a remedy names a command that no step runs. */
    static void requireSteps(HealthReport report) {
        for (Finding finding : report.findings()) {
            if (!COMMAND.matcher(finding.remedy())
                    .results()
                    .map(MatchResult::group)
                    .allMatch(Advice::isKnown)) {
                throw new AssertionError("no step follows the advice: " + finding.remedy());
            }
        }
    }

    private static boolean isKnown(String command) {
        return Stream.concat(STEPS.keySet().stream(), WITHOUT_STEP.stream()).anyMatch(command::startsWith);
    }
}
