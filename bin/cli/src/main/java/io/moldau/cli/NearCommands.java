package io.moldau.cli;

import io.moldau.config.Spelling;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Guesses which command or option a person means by one that does not exist. */
final class NearCommands {

    private static final int MAX_GUESSES = 3;

    /** What other tools call the same. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "ls", "list",
            "rm", "delete",
            "remove", "delete",
            "add", "create",
            "show", "describe",
            "get", "describe",
            "status", "health",
            "consumer-group", "group",
            "consumer-groups", "group",
            "sql", "query");

    private NearCommands() {}

    /** The commands that the first two arguments may mean; none if there are many. */
    static List<String> of(List<String> arguments, List<String> commands) {
        List<String> known = commands.stream()
                .flatMap(command -> words(command).stream())
                .distinct()
                .toList();
        String first = corrected(arguments.get(0), known);
        String second = arguments.size() < 2 ? "" : corrected(arguments.get(1), known);
        for (String guess : List.of(first + " " + second, second + " " + first, first)) {
            if (commands.contains(guess)) {
                return List.of(guess);
            }
        }
        List<String> verbs = commands.stream()
                .filter(command -> command.startsWith(first + " "))
                .map(command -> words(command).get(1))
                .toList();
        if (!verbs.isEmpty()) {
            Optional<String> verb = arguments.size() < 2 ? Optional.empty() : nearest(arguments.get(1), verbs);
            return List.of(verb.map(found -> first + " " + found).orElse(first));
        }
        List<String> withVerb = commands.stream()
                .filter(command -> command.endsWith(" " + first))
                .toList();
        return withVerb.size() > MAX_GUESSES ? List.of() : withVerb;
    }

    /** The known word that is closest to a typed one. A short word may have one slip, a longer one two. */
    static Optional<String> nearest(String typed, List<String> known) {
        return Spelling.nearest(typed, known, typed.length() < 6 ? 1 : 2);
    }

    private static String corrected(String typed, List<String> known) {
        String word = typed.toLowerCase(Locale.ROOT);
        return known.contains(word) && !SYNONYMS.containsKey(word)
                ? word
                : SYNONYMS.getOrDefault(word, nearest(word, known).orElse(word));
    }

    private static List<String> words(String command) {
        return List.of(command.split(" ", -1));
    }
}
