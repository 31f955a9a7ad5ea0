package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.rules.datalog.InvalidRulesException;
import io.moldau.broker.inspect.rules.datalog.Program;
import io.moldau.broker.inspect.rules.datalog.Signature;
import io.moldau.protocol.relations.Relation;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules in force: the shipped invariants and the loaded files. Immutable.
 *
 * @param files the text of each file, by its name
 * @param failure why the loaded files are not part of {@code program}, or null
 */
public record RuleSet(
        Map<String, String> files,
        Program program,
        @Nullable String failure) {
    /** The name of the shipped file. */
    static final String INVARIANTS = "invariants.rules";

    /**
     * Compiles loaded files with the shipped one. If they are not valid, as after an upgrade that has removed a column,
     * the shipped one runs alone. Not for loops.
     */
    static RuleSet compile(Map<String, String> loaded, List<Relation> builtIn) {
        List<Signature> inputs = Stream.concat(
                        builtIn.stream().map(Conversions::signature), Stream.of(Evaluator.SAMPLED))
                .toList();
        Map<String, String> shipped = Map.of(INVARIANTS, shippedText());
        Map<String, String> files = new LinkedHashMap<>(shipped);
        loaded.forEach(files::putIfAbsent);
        try {
            return new RuleSet(files, new Program(files, inputs), null);
        } catch (InvalidRulesException e) {
            return new RuleSet(files, new Program(shipped, inputs), e.getMessage());
        }
    }

    private static String shippedText() {
        try (InputStream text = Objects.requireNonNull(RuleSet.class.getResourceAsStream(INVARIANTS))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
