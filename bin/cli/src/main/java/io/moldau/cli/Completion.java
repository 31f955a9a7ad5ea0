package io.moldau.cli;

import io.moldau.cli.common.Console;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Parameters;

/**
 * {@code moldau completion}: a script with every command and option in it, so that a shell completes those at once.
 * Only to complete the name of a topic or another resource does it start a process: {@link Names}.
 */
@Command(
        description = {
            "Prints a script with which a shell completes commands, options, and the names of topics,",
            "groups, brokers, keys and profiles. For bash, once:",
            "  moldau completion bash > ~/.local/share/bash-completion/completions/moldau",
            "For zsh, in ~/.zshrc, after compinit:",
            "  source <(moldau completion zsh)"
        })
final class Completion implements Callable<Integer> {

    /** The supported shells. */
    enum Shell {
        BASH,
        ZSH
    }

    @Parameters(paramLabel = "<bash|zsh>", description = "The shell")
    private Shell shell = Shell.BASH;

    private final Console console;
    private final Catalogue catalogue;

    Completion(Console console, Catalogue catalogue) {
        this.console = console;
        this.catalogue = catalogue;
    }

    @Override
    public Integer call() {
        if (shell == Shell.ZSH) {
            console.out().println("autoload -U +X bashcompinit && bashcompinit");
        }
        List<Catalogue.Entry> commands = catalogue.shown();
        Set<String> nouns = commands.stream()
                .map(entry -> entry.words().split(" ", -1)[0])
                .collect(Collectors.toCollection(LinkedHashSet::new));
        console.out().print(BEGINNING.replace("@COMMANDS@", String.join(" ", nouns)));
        for (String noun : nouns) {
            String verbs = commands.stream()
                    .filter(entry -> entry.words().startsWith(noun + " "))
                    .map(entry -> entry.words().substring(noun.length() + 1))
                    .collect(Collectors.joining(" "));
            if (!verbs.isEmpty()) {
                console.out().println("    " + noun + ") verbs='" + verbs + "' ;;");
            }
        }
        console.out().print(MIDDLE);
        // The pattern of a command of one word also matches those that begin with it, so it comes after them.
        commands.stream()
                .sorted(Comparator.comparing(entry -> !entry.words().contains(" ")))
                .forEach(entry -> console.out().println(options(entry)));
        console.out().print(END);
        return 0;
    }

    /** The line of a command: its options, what its parameters are, and what the values of its options are. */
    private String options(Catalogue.Entry entry) {
        CommandSpec spec = new CommandLine(entry.create().apply(console)).getCommandSpec();
        List<String> names = new ArrayList<>(List.of("--help"));
        List<String> values = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            names.add(option.longestName());
            if (option.arity().max() > 0) {
                String kind = kind(option.paramLabel());
                for (String name : option.names()) {
                    values.add(name + "=" + (kind == null ? "" : kind));
                }
            }
        }
        String parameters = spec.positionalParameters().stream()
                .map(parameter -> kind(parameter.paramLabel()))
                .map(kind -> kind == null ? "" : kind)
                .findFirst()
                .orElse("");
        return "    '%s'%s) options='%s' values=' %s ' parameters='%s' ;;"
                .formatted(
                        entry.words(),
                        entry.words().contains(" ") ? "" : "' '*",
                        String.join(" ", names),
                        String.join(" ", values),
                        parameters);
    }

    /** The completions for a parameter label: a kind of {@link Names}, words, or null for anything. */
    private static @Nullable String kind(String label) {
        String plain = label.replaceAll("[<>]", "");
        for (Names.Kind kind : Names.Kind.values()) {
            if (plain.matches(kind.label())) {
                return kind.name().toLowerCase(Locale.ROOT);
            }
        }
        return plain.contains("|") ? plain : null;
    }

    private static final String BEGINNING = """
            _moldau() {
              local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD-1]}
              local verbs='' options='' values='' parameters='' kind word quoted i
              local -a connection=()
              COMPREPLY=()
              if ((COMP_CWORD == 1)); then
                COMPREPLY=($(compgen -W '@COMMANDS@' -- "$current"))
                return
              fi
              case ${COMP_WORDS[1]} in
            """;

    private static final String MIDDLE = """
              esac
              if ((COMP_CWORD == 2)) && [[ -n $verbs ]]; then
                COMPREPLY=($(compgen -W "$verbs" -- "$current"))
                return
              fi
              case "${COMP_WORDS[1]} ${COMP_WORDS[2]}" in
            """;

    private static final String END = """
              esac
              if [[ $current == -* ]]; then
                COMPREPLY=($(compgen -W "$options" -- "$current"))
                return
              fi
              kind=$parameters
              if [[ $values == *" $previous="* ]]; then
                kind=${values#*" $previous="}
                kind=${kind%% *}
              fi
              case $kind in
                '') return ;;
                *'|'*) COMPREPLY=($(compgen -W "${kind//|/ }" -- "$current")); return ;;
              esac
              for ((i = 2; i < COMP_CWORD - 1; i++)); do
                case ${COMP_WORDS[i]} in
                  -b | --bootstrap | --bootstrap-server | --profile | --command-config)
                    word=${COMP_WORDS[i+1]}
                    # Bash takes the colon before a port for the end of a word.
                    [[ ${COMP_WORDS[i+2]} != : ]] || word=$word:${COMP_WORDS[i+3]}
                    connection+=("${COMP_WORDS[i]}" "$word") ;;
                esac
              done
              # Any client chooses names: compgen -W would run the commands in them, and so would the shell without quotes.
              while IFS= read -r word; do
                printf -v quoted %q "$word"
                [[ $word != "$current"* && $quoted != "$current"* ]] || COMPREPLY+=("$quoted")
              done < <("${COMP_WORDS[0]/#\\~/$HOME}" names "$kind" "${connection[@]}" 2>/dev/null)
            }
            complete -o default -F _moldau moldau
            """;
}
