package io.moldau.cli.preflight;

import io.moldau.admin.Futures;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What the checks have found, and the verdict that follows. Texts begin in lower case and have no full stop. */
final class Report {

    private static final int RED = 31;
    private static final int YELLOW = 33;

    /** @param check the kind of the note, for programs */
    private record Note(String check, String problem, String effect, String remedy) {

        Map<String, Object> map() {
            Map<String, Object> map = new LinkedHashMap<>();
            map.put("check", check);
            map.put("problem", problem);
            map.put("effect", effect);
            map.put("remedy", remedy);
            return map;
        }
    }

    private final List<String> examined = new ArrayList<>();
    private final Set<Note> obstacles = new LinkedHashSet<>();
    private final Set<Note> warnings = new LinkedHashSet<>();
    private final Set<String> gaps = new LinkedHashSet<>();

    /** One line about what was read. */
    void examined(String line) {
        examined.add(line);
    }

    /** The new broker would not start, or clients or records would suffer. */
    void obstacle(String check, String problem, String effect, String remedy) {
        add(true, check, problem, effect, remedy);
    }

    /** The replacement works, but something is different afterwards. */
    void warning(String check, String problem, String effect, String remedy) {
        add(false, check, problem, effect, remedy);
    }

    void add(boolean isObstacle, String check, String problem, String effect, String remedy) {
        (isObstacle ? obstacles : warnings).add(new Note(check, problem, effect, remedy));
    }

    /** Something that could hide an obstacle, and why it was not examined. */
    void gap(String text) {
        gaps.add(text);
    }

    /** The answer to a request; without one, notes the gap. */
    <T> Optional<T> await(String what, CompletableFuture<T> answer) {
        try {
            return Optional.of(Futures.await(answer));
        } catch (ApiException | UnreachableException e) {
            gap(what + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    boolean isGo() {
        return obstacles.isEmpty() && gaps.isEmpty();
    }

    /** The whole report as JSON values. */
    Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("verdict", isGo() ? "go" : obstacles.isEmpty() ? "undecided" : "no go");
        document.put("examined", examined);
        document.put("obstacles", obstacles.stream().map(Note::map).toList());
        document.put("warnings", warnings.stream().map(Note::map).toList());
        document.put("not_examined", List.copyOf(gaps));
        return document;
    }

    /**
     * Prints the worst last, beside the verdict, where a terminal still shows it.
     *
     * @param step what the verdict is about, such as "Moldau can replace broker 1"
     */
    void print(Console console, String step) {
        PrintStream out = console.out();
        examined.forEach(line -> out.println(Untrusted.visible(line)));
        warnings.forEach(note -> print(console.colored("warning", YELLOW), note, out));
        obstacles.forEach(note -> print(console.colored("obstacle", RED), note, out));
        gaps.forEach(gap -> out.println("\n" + console.colored("not examined", RED) + ": " + Untrusted.visible(gap)));
        String counts = count(obstacles.size(), "obstacle") + ", " + count(warnings.size(), "warning")
                + (gaps.isEmpty() ? "" : ", " + count(gaps.size(), "part") + " not examined");
        out.println();
        out.println(
                isGo()
                        ? "Go: " + step + " (" + counts + ")"
                        : (obstacles.isEmpty() ? "Undecided: " : "No go: ") + counts);
    }

    private static void print(String label, Note note, PrintStream out) {
        out.println("\n" + label + ": " + Untrusted.visible(note.problem()));
        out.println("  why it matters: " + Untrusted.visible(note.effect()));
        out.println("  what to do: " + Untrusted.visible(note.remedy()));
    }

    /** A sentence of the broker's as a text of a note. */
    static String clause(String sentence) {
        return Character.toLowerCase(sentence.charAt(0)) + sentence.substring(1);
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
