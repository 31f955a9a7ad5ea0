package io.moldau.compat.tools;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a script: a tool and its arguments, separated by blanks. What may follow: {@code <<< TEXT}, the standard
 * input, with {@code \n} and {@code \t}; {@code > FILE} after {@code cat}, which writes the input to a file; {@code #
 * until TEXT}, which repeats the step until the tool prints the text (see {@link #isMetBy}); {@code # stop at TEXT}, which ends a tool that
 * runs for ever; {@code # differs: REASON}, where Moldau answers otherwise than Kafka on purpose; {@code # own tool differs: REASON}, where only
 * Moldau's own tool prints something else.
 *
 * @param input the standard input
 * @param file where cat writes the input; null for a tool
 * @param until a text; null for one run
 * @param stopAt a text; null to wait for the tool's end
 * @param difference why the output differs on purpose; null if it has to be the same
 * @param ownDifference the same for Moldau's own tool
 */
record Step(
        String tool,
        List<String> arguments,
        String input,
        String file,
        String until,
        String stopAt,
        String difference,
        String ownDifference) {

    private static final Pattern FORM = Pattern.compile(
            "(?<command>.*?)(?: > (?<file>\\S+))?(?: <<< (?<input>.*?))?(?: # until (?<until>.*?))?(?: # stop at (?<stop>.*?))?"
                    + "(?: # differs: (?<difference>.*?))?"
                    + "(?: # own tool differs: (?<own>.*))?");

    static Step of(String line) {
        Matcher parts = FORM.matcher(line);
        if (!parts.matches()) {
            throw new IllegalArgumentException(line);
        }
        List<String> words = Arrays.asList(parts.group("command").split(" ", -1));
        String input = parts.group("input");
        return new Step(
                words.get(0),
                words.subList(1, words.size()),
                input == null ? "" : input.replace("\\n", "\n").replace("\\t", "\t") + "\n",
                parts.group("file"),
                parts.group("until"),
                parts.group("stop"),
                parts.group("difference"),
                parts.group("own"));
    }

    /** Whether an output has each text of {@link #until}, which {@code &&} separates, and none that follows a {@code !}. */
    boolean isMetBy(String output) {
        return Arrays.stream(until.split(" && ", -1))
                .allMatch(text -> text.startsWith("!") ? !output.contains(text.substring(1)) : output.contains(text));
    }
}
