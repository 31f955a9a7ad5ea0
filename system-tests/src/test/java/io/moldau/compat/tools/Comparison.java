package io.moldau.compat.tools;

import io.moldau.compat.tools.ToolRun.Result;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The results of the same steps on two clusters, side by side. */
final class Comparison {

    /** The counts of one tool. */
    private static final class Tally {
        private int steps;
        private int sameOutput;
        private int sameExitCode;
        private int intended;
    }

    private final String version;
    private final Map<String, Tally> tools = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();

    private Comparison(String version) {
        this.version = version;
    }

    /** Compares the results of Apache's tools of one version. */
    static Comparison of(String version, List<Result> expected, List<Result> results) {
        Comparison comparison = new Comparison(version);
        for (int i = 0; i < expected.size(); i++) {
            Step step = Step.of(expected.get(i).step());
            comparison.add(step, step.difference(), ToolOutput.of(expected.get(i)), ToolOutput.of(results.get(i)));
        }
        return comparison;
    }

    /**
     * Compares Apache's tools with Moldau's commands of the same names, as far as scripts read what they print:
     * standard output, whatever the order of its lines.
     *
     * @param tools the names
     */
    static Comparison ofOwnTools(String version, List<String> tools, List<Result> expected, List<Result> results) {
        Comparison comparison = new Comparison(version);
        Iterator<Result> tested =
                results.stream().filter(result -> isOf(tools, result)).iterator();
        expected.stream().filter(result -> isOf(tools, result)).forEach(result -> {
            Step step = Step.of(result.step());
            comparison.add(
                    step,
                    step.ownDifference() == null ? step.difference() : step.ownDifference(),
                    ToolOutput.of(result).forScripts(),
                    ToolOutput.of(tested.next()).forScripts());
        });
        return comparison;
    }

    private static boolean isOf(List<String> tools, Result result) {
        return tools.contains(Step.of(result.step()).tool());
    }

    private void add(Step step, @Nullable String intended, ToolOutput kafka, ToolOutput tested) {
        if (step.file() != null) {
            return;
        }
        Tally tally = tools.computeIfAbsent(step.tool(), tool -> new Tally());
        tally.steps++;
        tally.sameOutput += kafka.lines().equals(tested.lines()) ? 1 : 0;
        tally.sameExitCode += kafka.exitCode() == tested.exitCode() ? 1 : 0;
        if (intended != null) {
            tally.intended++;
        }
        if (kafka.equals(tested) != (intended == null)) {
            differences.add(step.tool() + " " + String.join(" ", step.arguments()) + "\nKafka:\n" + kafka
                    + "\ntested broker:\n" + tested);
        }
    }

    /** One entry for each step with another output or exit code, unless that is intended. */
    List<String> differences() {
        return differences;
    }

    /** A table of the tools. */
    @Override
    public String toString() {
        String form = "%-28s %-10s %5s  %-11s  %-14s  %s%n";
        StringBuilder table = new StringBuilder(
                form.formatted("script", "generation", "steps", "same output", "same exit code", "other on purpose"));
        tools.forEach((tool, tally) -> table.append(
                form.formatted(tool, version, tally.steps, tally.sameOutput, tally.sameExitCode, tally.intended)));
        return table.toString();
    }
}
