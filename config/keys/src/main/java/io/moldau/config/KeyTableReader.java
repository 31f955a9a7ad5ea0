package io.moldau.config;

import io.moldau.config.ConfigKey.Fallback;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@code *.keys} table, whose header explains its columns. A table is part of the program, so a mistake in it
 * is a programming error.
 */
final class KeyTableReader {

    private static final int COLUMNS = 6;
    private static final String SYNONYM = "else=";
    private static final String OTHER_KEY = "like=";

    private KeyTableReader() {}

    /** The keys by section. A comment after a blank line is the heading of a section; keys before it have "". */
    static Map<String, List<ConfigKey>> read(String resource) {
        try (InputStream in = KeyTableReader.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("no table " + resource);
            }
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            Map<String, List<ConfigKey>> sections = new LinkedHashMap<>();
            String heading = "";
            boolean isAfterBlank = false;
            for (String line : text.lines().toList()) {
                if (line.startsWith("#")) {
                    heading = isAfterBlank ? line.substring(1).strip() : heading;
                } else if (!line.isEmpty()) {
                    sections.computeIfAbsent(heading, first -> new ArrayList<>())
                            .add(key(line));
                }
                isAfterBlank = line.isEmpty();
            }
            return sections;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ConfigKey key(String line) {
        List<String> columns = columns(line);
        UpdateScope scope = UpdateScope.READ_ONLY;
        boolean isHidden = false;
        @Nullable KeyEffect effect = null;
        List<Fallback> fallbacks = new ArrayList<>();
        for (String attribute : columns.get(4).split(" ", -1)) {
            if (attribute.startsWith(SYNONYM)) {
                fallbacks.add(synonym(attribute.substring(SYNONYM.length())));
            } else if (attribute.startsWith(OTHER_KEY)) {
                fallbacks.add(new Fallback(attribute.substring(OTHER_KEY.length()), 1, false));
            } else {
                switch (attribute) {
                    case "" -> {}
                    case "inert" -> effect = KeyEffect.NONE;
                    case "refused" -> effect = KeyEffect.REFUSED;
                    case "file" -> effect = KeyEffect.FROM_FILE;
                    case "restart" -> effect = KeyEffect.AT_START;
                    case "broker" -> scope = UpdateScope.PER_BROKER;
                    case "cluster" -> scope = UpdateScope.CLUSTER_WIDE;
                    case "hidden" -> isHidden = true;
                    case "runtime" -> scope = UpdateScope.RUNTIME_ONLY;
                    default -> throw new IllegalStateException("attribute " + attribute + " in " + line);
                }
            }
        }
        return new ConfigKey(
                columns.get(0),
                ConfigType.valueOf(columns.get(1).toUpperCase(Locale.ROOT)),
                columns.get(2).equals("null") ? null : columns.get(2),
                Allowed.parse(columns.get(3)),
                scope,
                isHidden,
                effect != null ? effect : scope == UpdateScope.READ_ONLY ? KeyEffect.AT_START : KeyEffect.AT_ONCE,
                List.copyOf(fallbacks),
                columns.get(5));
    }

    /** Splits at " |": a pattern may contain a bar without a blank before it. */
    private static List<String> columns(String line) {
        List<String> columns = new ArrayList<>(COLUMNS);
        int from = 0;
        while (columns.size() < COLUMNS - 1) {
            int bar = line.indexOf(" |", from);
            if (bar < 0) {
                throw new IllegalStateException("fewer than " + COLUMNS + " columns in " + line);
            }
            columns.add(line.substring(from, bar).strip());
            from = bar + 2;
        }
        columns.add(line.substring(from).strip());
        return columns;
    }

    private static Fallback synonym(String text) {
        int star = text.indexOf('*');
        return star < 0
                ? Fallback.synonym(text)
                : new Fallback(text.substring(0, star), Long.parseLong(text.substring(star + 1)), true);
    }
}
