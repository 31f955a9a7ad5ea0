package io.moldau.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documents for contributors name classes that exist. */
class DocumentsTest {

    private static final Path ROOT = Path.of("..");

    /** Names in backticks, such as {@code `Partition`}, and every word that names a test. */
    private static final Pattern CLASS = Pattern.compile("(?<=`)[A-Z]\\w*[a-z]\\w*(?=`)|\\b[A-Z]\\w+(?:Test|IT)\\b");

    @ParameterizedTest
    @ValueSource(strings = {"ARCHITECTURE.md", "CONTRIBUTING.md"})
    void namesClassesThatExist(String document) throws IOException {
        Set<String> named = CLASS.matcher(Files.readString(ROOT.resolve(document)))
                .results()
                .map(match -> match.group())
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(named).isNotEmpty();
        named.removeAll(classes());
        assertThat(named)
                .as("classes that %s names and that do not exist", document)
                .isEmpty();
    }

    @Test
    void theTableOfVulnerabilitiesNamesTestsThatExist() throws IOException {
        List<String> named = CLASS.matcher(Files.readString(ROOT.resolve("config/SECURITY.md")))
                .results()
                .map(match -> match.group())
                .filter(name -> name.matches(".*(Test|IT)"))
                .toList();

        assertThat(named).isNotEmpty().isSubsetOf(classes());
    }

    private static Set<String> classes() throws IOException {
        Set<String> classes = new TreeSet<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java")) {
                    classes.add(file.getFileName().toString().replace(".java", ""));
                }
                return FileVisitResult.CONTINUE;
            }

            /** Other tests, Git or a broker may delete their files meanwhile. */
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) {
                return FileVisitResult.CONTINUE;
            }
        });
        return classes;
    }
}
