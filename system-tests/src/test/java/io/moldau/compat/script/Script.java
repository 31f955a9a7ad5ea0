package io.moldau.compat.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A file of scenarios. Each begins with a line {@code == title}, has {@link Step}s, and plays in a group of its own.
 * {@code @} stands for that group's id, and so begins the names of the scenario's own topics.
 */
record Script(String name, List<String> lines, List<Scenario> scenarios) {
    private static final Path DIRECTORY = Path.of("src/test/resources/io/moldau/compat/script");
    private static final String ARROW = "=>";

    record Scenario(String title, String group, List<Step> steps) {}

    static Script read(String name) throws IOException {
        List<String> lines = Files.readAllLines(DIRECTORY.resolve(name + ".txt"));
        List<Scenario> scenarios = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.startsWith("== ")) {
                steps = new ArrayList<>();
                scenarios.add(new Scenario(line.substring(3), name + "-" + (100 + scenarios.size()), steps));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.split(ARROW, 2);
                String request = parts[0].strip();
                String answer = parts.length == 1 ? "" : parts[1].strip();
                if (request.equals("moldau")) {
                    Step last = steps.remove(steps.size() - 1);
                    steps.add(new Step(last.line(), last.request(), last.kafka(), answer));
                } else {
                    steps.add(new Step(i, request, answer, answer));
                }
            }
        }
        return new Script(name, lines, scenarios);
    }

    /** Replaces Kafka's answers in the file. */
    void write(Map<Step, String> answers) throws IOException {
        List<String> written = new ArrayList<>(lines);
        answers.forEach((step, answer) -> written.set(
                step.line(),
                answer.isEmpty() ? step.request() : "%-44s %s %s".formatted(step.request(), ARROW, answer)));
        Files.write(DIRECTORY.resolve(name + ".txt"), written);
    }
}
