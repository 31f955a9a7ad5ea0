package io.moldau.chaos;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints a summary of a long test run from Maven's reports: the test classes and their durations, slowest first, their
 * measurements (the lines that begin with the name of the test class), and the failures, with the first line of the
 * message and the seed. It also names what did not run: skipped tests, and classes without a report of this build.
 */
public final class Summary {

    /** A test class without measurements that took less than this is only counted. */
    private static final double MIN_LISTED_S = 10;

    /** As in protocol/compat/target/surefire-reports/TEST-Name.xml. */
    private static final int REPORT_DEPTH = 5;

    private static final int MOST_LINES = 4;
    private static final int MOST_CHARACTERS = 160;

    private record Result(
            String name,
            double seconds,
            int tests,
            List<String> failures,
            List<String> skipped,
            List<String> measured) {

        boolean isListed() {
            return seconds >= MIN_LISTED_S || !failures.isEmpty() || !skipped.isEmpty() || !measured.isEmpty();
        }

        String verdict() {
            if (!failures.isEmpty()) {
                return "FAILED";
            }
            return skipped.isEmpty() ? "ok" : "SKIPS";
        }
    }

    private Summary() {}

    /** Reads the reports of all modules below the directory that the argument names. Runs in Maven's JVM. */
    public static void main(String[] args) throws IOException {
        System.out.println(
                page(Path.of(args[0]), ManagementFactory.getRuntimeMXBean().getStartTime()));
    }

    /** The summary of the reports that were written since {@code startMs}. */
    static String page(Path root, long startMs) throws IOException {
        List<Result> results;
        try (Stream<Path> files = Files.walk(root, REPORT_DEPTH)) {
            results = files.map(Path::toFile)
                    .filter(file -> file.getName().matches("TEST-.*\\.xml"))
                    .filter(file -> file.lastModified() >= startMs)
                    .map(Summary::read)
                    .sorted(Comparator.comparingDouble(Result::seconds).reversed())
                    .toList();
        }
        StringBuilder page = new StringBuilder("\n");
        results.stream().filter(Result::isListed).forEach(result -> describe(result, page));
        long failed =
                results.stream().filter(result -> !result.failures().isEmpty()).count();
        page.append("%d classes with %d tests; %d classes failed, %d tests skipped%n"
                .formatted(
                        results.size(),
                        results.stream().mapToInt(Result::tests).sum(),
                        failed,
                        results.stream()
                                .mapToInt(result -> result.skipped().size())
                                .sum()));
        List<String> missing = testClasses(root);
        results.forEach(result -> missing.remove(result.name()));
        if (!missing.isEmpty()) {
            page.append(shortened(
                    missing.size() + " classes did not run, or their JVM died: " + String.join(", ", missing)));
        }
        return page.toString();
    }

    private static List<String> testClasses(Path root) throws IOException {
        PathMatcher isTest = root.getFileSystem().getPathMatcher("glob:**/src/test/java/**{Test,IT}.java");
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(isTest::matches)
                    .map(file -> file.getFileName().toString().replace(".java", ""))
                    .sorted()
                    .collect(Collectors.toCollection(ArrayList::new));
        }
    }

    private static String shortened(String line) {
        return line.substring(0, Math.min(line.length(), MOST_CHARACTERS));
    }

    private static void describe(Result result, StringBuilder page) {
        page.append("%-6s %5.0f s  %s%n".formatted(result.verdict(), result.seconds(), result.name()));
        Stream.of(result.failures(), result.skipped(), result.measured())
                .flatMap(List::stream)
                .distinct()
                .forEach(line ->
                        page.append("                 ").append(shortened(line)).append('\n'));
    }

    private static Result read(File report) {
        Element suite;
        try {
            suite = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report)
                    .getDocumentElement();
        } catch (ParserConfigurationException | SAXException | IOException e) {
            throw new IllegalStateException("cannot read " + report, e);
        }
        String name = suite.getAttribute("name").replaceAll(".*\\.", "");
        List<String> measured = elements(suite, "system-out")
                .flatMap(output -> output.getTextContent().lines())
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .distinct()
                .toList();
        List<String> failures = new ArrayList<>();
        Stream.of("failure", "error").flatMap(kind -> elements(suite, kind)).forEach(failure -> {
            Element test = (Element) failure.getParentNode();
            failures.add(test.getAttribute("name") + ": "
                    + failure.getTextContent().lines().findFirst().orElse(""));
            measured.stream().filter(line -> line.contains("seed")).forEach(failures::add);
        });
        return new Result(
                name,
                Double.parseDouble(suite.getAttribute("time").replace(",", "")),
                Integer.parseInt(suite.getAttribute("tests")),
                failures,
                elements(suite, "skipped").map(Summary::reasonOf).toList(),
                measured.subList(Math.max(0, measured.size() - MOST_LINES), measured.size()));
    }

    /** A condition gives its reason in an attribute, and an assumption in a stack trace. */
    private static String reasonOf(Element skipped) {
        String reason = skipped.getTextContent().lines().findFirst().orElse(skipped.getAttribute("message"));
        return "skipped: " + reason.replaceFirst(".*Assumption failed: ", "");
    }

    private static Stream<Element> elements(Element suite, String tag) {
        NodeList found = suite.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength()).<Node>mapToObj(found::item).map(Element.class::cast);
    }
}
