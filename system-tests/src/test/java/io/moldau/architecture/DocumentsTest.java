package io.moldau.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The documents name classes, pages and headings that exist. */
class DocumentsTest {

    private static final Path ROOT = Path.of("..");

    /** Names in backticks, such as {@code `Partition`}, and every word that names a test. */
    private static final Pattern CLASS = Pattern.compile("(?<=`)[A-Z]\\w*[a-z]\\w*(?=`)|\\b[A-Z]\\w+(?:Test|IT)\\b");

    /** A link within the repository: its path, and its heading if it has one. */
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)# ]*)(?:#([^)]+))?\\)");

    private static final Pattern TABLE = Pattern.compile("(?m)(?:^ {0,3}\\|.*\\n)++");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "docs/internals/architecture.md",
                "docs/internals/testing.md",
                "docs/internals/simulation.md",
                "docs/reference/packages.md",
                "docs/reference/tests.md",
                "docs/reference/simulation-rules.md",
                "docs/reference/release-records.md",
                "docs/CONTRIBUTING.md"
            })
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
        List<String> named = CLASS.matcher(Files.readString(ROOT.resolve("docs/security/advisories.md")))
                .results()
                .map(match -> match.group())
                .filter(name -> name.matches(".*(Test|IT)"))
                .toList();

        assertThat(named).isNotEmpty().isSubsetOf(classes());
    }

    @Test
    void everyTableHasAHeader() throws IOException {
        for (Path page : pages()) {
            String prose = Files.readString(page).replaceAll("(?s)```.*?```", "");
            assertThat(TABLE.matcher(prose).results().map(MatchResult::group))
                    .as("tables of %s", page)
                    .allMatch(table -> table.lines().skip(1).limit(1).anyMatch(line -> line.matches("[ |:]+-[-| :]+")));
        }
    }

    /** The README comes first. */
    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("CHANGELOG.md")));
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
        }
        return pages;
    }

    @Test
    void everyLinkLeadsSomewhereAndEveryPageHasOne() throws IOException {
        List<Path> pages = pages();
        Set<Path> linked = new HashSet<>(List.of(pages.get(0)));
        for (Path page : pages) {
            for (MatchResult link :
                    LINK.matcher(Files.readString(page)).results().toList()) {
                Path target = link.group(1).isEmpty()
                        ? page
                        : page.resolveSibling(link.group(1)).normalize();
                assertThat(target).as("%s in %s", link.group(), page).exists();
                assertThat(target.toString())
                        .as("%s: the archive has no sources", page)
                        .doesNotContain("/src/");
                if (link.group(2) != null) {
                    assertThat(anchors(target))
                            .as("%s in %s", link.group(), page)
                            .contains(link.group(2));
                }
                if (!target.equals(page)) {
                    linked.add(target);
                }
            }
        }
        assertThat(pages).isSubsetOf(linked);
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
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
