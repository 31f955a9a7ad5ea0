package io.moldau.broker.tier.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Where the keys of a {@link DirectoryStore} lie: each is a path, except that a long name is cut into directories. */
record KeyTree(Path root) {
    /** Shows that a directory is a bucket, and holds its locks. */
    static final String MARKER = ".moldau";

    /** Parts the name of an object from the id of its unfinished upload. */
    static final char UNFINISHED = '~';

    /** Ends a directory that is only the beginning of a name: a topic's name and id may be too long for a file. */
    private static final String CONTINUED = "%";

    private static final int MAX_NAME = 200;
    private static final Pattern NAME = Pattern.compile("(?!\\.\\.?$)[ -}&&[^%/\\\\]]+");

    /** Gets files and directories in the order of their keys; the key of a directory ends with a slash. */
    interface Visitor {
        Next visit(String key, BasicFileAttributes file) throws IOException;
    }

    enum Next {
        ENTER,
        PASS,
        STOP
    }

    private record Found(Path path, BasicFileAttributes attributes) {}

    Path pathOf(String key) throws IOException {
        Path path = root;
        for (String name : key.split("/", -1)) {
            String rest = name;
            for (; rest.length() > MAX_NAME && NAME.matcher(rest).matches(); rest = rest.substring(MAX_NAME)) {
                path = path.resolve(rest.substring(0, MAX_NAME) + CONTINUED);
            }
            if (!NAME.matcher(rest).matches() || (path.equals(root) && rest.equals(MARKER))) {
                throw new IOException("that is no valid key");
            }
            path = path.resolve(rest);
        }
        return path;
    }

    /**
     * Visits what lies below a prefix, which is empty or ends with a slash.
     *
     * @return whether the visitor has stopped the walk
     */
    boolean walk(String prefix, Visitor visitor) throws IOException {
        if (!prefix.isEmpty() && !prefix.endsWith("/")) {
            throw new IOException("a prefix ends with a slash");
        }
        return walk(prefix, prefix.isEmpty() ? root : pathOf(prefix.substring(0, prefix.length() - 1)), visitor);
    }

    private static boolean walk(String prefix, Path directory, Visitor visitor) throws IOException {
        SortedMap<String, Found> entries = new TreeMap<>();
        read(prefix, directory, entries);
        entries.remove(MARKER + "/");
        for (Map.Entry<String, Found> entry : entries.entrySet()) {
            Found found = entry.getValue();
            Next next = visitor.visit(entry.getKey(), found.attributes());
            if (next == Next.STOP || (next == Next.ENTER && walk(entry.getKey(), found.path(), visitor))) {
                return true;
            }
        }
        return false;
    }

    private static void read(String prefix, Path directory, Map<String, Found> into) throws IOException {
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory)) {
            for (Path path : paths) {
                add(prefix + path.getFileName(), path, into);
            }
        } catch (NoSuchFileException e) {
            // A directory exists only while it has objects.
        }
    }

    private static void add(String key, Path path, Map<String, Found> into) throws IOException {
        try {
            var attributes = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (attributes.isRegularFile()) {
                into.put(key, new Found(path, attributes));
            } else if (attributes.isDirectory() && key.endsWith(CONTINUED)) {
                read(key.substring(0, key.length() - 1), path, into);
            } else if (attributes.isDirectory() && !key.equals("lost+found")) {
                into.put(key + "/", new Found(path, attributes));
            }
        } catch (NoSuchFileException e) {
            // Deleted meanwhile.
        }
    }
}
