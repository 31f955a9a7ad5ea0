package io.moldau.chaos.suite;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The test sources of all modules. */
record Sources(List<Source> all) {

    private static final Pattern TEST_SOURCE = Pattern.compile("(.*)/src/test/java/(.*/(\\w+))\\.java");
    private static final Set<String> WITHOUT_SOURCES = Set.of("target", "node_modules", ".git");

    record Source(Path file, Path module, String className, String name) {}

    static Sources below(Path root) throws IOException {
        List<Source> all = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return WITHOUT_SOURCES.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                Matcher path = TEST_SOURCE.matcher(file.toString());
                if (path.matches()) {
                    all.add(new Source(
                            file, Path.of(path.group(1)), path.group(2).replace('/', '.'), path.group(3)));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return new Sources(all);
    }

    /** The one class with this simple name. */
    Source named(String name) {
        List<Source> found =
                all.stream().filter(source -> source.name().equals(name)).toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException(found.size() + " test classes have the name " + name);
        }
        return found.get(0);
    }
}
