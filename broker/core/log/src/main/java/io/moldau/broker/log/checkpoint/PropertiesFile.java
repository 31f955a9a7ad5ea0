package io.moldau.broker.log.checkpoint;

import io.moldau.broker.log.disk.Disk;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The format of Moldau's own small files: properties in UTF-8, one of which is {@code version=1}. Blocks. */
record PropertiesFile(String path, Properties values) {

    private static final String VERSION_KEY = "version";
    private static final String VERSION = "1";

    /** The file, or null if there is none. */
    static @Nullable PropertiesFile read(Disk disk, String path) throws IOException, MalformedFileException {
        var values = new Properties();
        try {
            values.load(new StringReader(WholeFile.readText(disk, path)));
        } catch (FileNotFoundException e) {
            return null;
        } catch (IllegalArgumentException e) {
            throw new MalformedFileException(path, "malformed escape");
        }
        if (!VERSION.equals(values.getProperty(VERSION_KEY))) {
            throw new MalformedFileException(path, "unknown version");
        }
        return new PropertiesFile(path, values);
    }

    /** Replaces the file; durable on return. */
    static void write(Disk disk, String path, Properties values) throws IOException {
        var text = new StringWriter();
        values.store(text, null);
        // Without the comment with the machine's time, equal values give equal files.
        String lines = text.toString()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .sorted()
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        WholeFile.replaceText(disk, path, VERSION_KEY + "=" + VERSION + "\n" + lines);
    }

    /** Sets the keys {@code key.0}, {@code key.1} and so on, which {@link #list} reads. */
    static void putList(Properties values, String key, List<String> elements) {
        for (int i = 0; i < elements.size(); i++) {
            values.setProperty(key + "." + i, elements.get(i));
        }
    }

    String text(String key) throws MalformedFileException {
        String text = values.getProperty(key);
        if (text == null) {
            throw new MalformedFileException(path, key + " is missing");
        }
        return text;
    }

    /** A number of at least 0. */
    long number(String key) throws MalformedFileException {
        return CheckpointText.number(path, text(key));
    }

    List<String> list(String key) throws MalformedFileException {
        List<String> elements = new ArrayList<>();
        while (values.containsKey(key + "." + elements.size())) {
            elements.add(text(key + "." + elements.size()));
        }
        return elements;
    }
}
