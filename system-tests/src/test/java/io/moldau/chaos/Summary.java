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
 * Prints a summary of a long test run from Maven's reports: a line for each test class, slowest first, with its last
 * measurements (the output that begins with the name of the class). It ends with the failures, their messages and
 * seeds, and with what did not run: skipped tests, and classes without a report of this build.
 */
public final class Summary {

    /** Of the classes that passed without a measurement, only the slowest have a line. */
    private static final int SLOWEST = 30;

    /** As in protocol/compat/target/surefire-reports/TEST-Name.xml. */
    private static final int REPORT_DEPTH = 5;

    private static final int MEASURED_CHARACTERS = 150;
    private static final int MOST_CHARACTERS = 200;

    private record Result(
            String name, double seconds, int tests, List<String> failures, List<String> skipped, String measured) {

        boolean needsAttention() {
            return !failures.isEmpty() || !skipped.isEmpty();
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
        IntStream.range(0, results.size())
                .filter(rank -> rank < SLOWEST || !results.get(rank).measured().isEmpty())
                .mapToObj(results::get)
                .filter(result -> !result.needsAttention())
                .forEach(result -> describe(result, page));
        results.stream().filter(Result::needsAttention).forEach(result -> describe(result, page));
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
        String head = "%-6s %4.0f s  %-27s %s"
                .formatted(result.verdict(), result.seconds(), result.name(), result.measured());
        page.append(shortened(head.strip())).append('\n');
        Stream.of(result.failures(), result.skipped())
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
        List<String> output = elements(suite, "system-out")
                .flatMap(each -> each.getTextContent().lines())
                .toList();
        List<String> measured = output.stream()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .distinct()
                .toList();
        List<String> failures = new ArrayList<>();
        Stream.of("failure", "error").flatMap(kind -> elements(suite, kind)).forEach(failure -> {
            Element test = (Element) failure.getParentNode();
            failures.add(test.getAttribute("name") + ": " + messageOf(failure));
            output.stream().filter(line -> line.contains("seed")).forEach(failures::add);
        });
        return new Result(
                name,
                Double.parseDouble(suite.getAttribute("time").replace(",", "")),
                Integer.parseInt(suite.getAttribute("tests")),
                failures,
                elements(suite, "skipped").map(Summary::reasonOf).toList(),
                lastOf(measured));
    }

    /** The last measurement, and those before it that fit into the same line. */
    private static String lastOf(List<String> measured) {
        String line = "";
        for (int from = measured.size() - 1; from >= 0; from--) {
            String longer = String.join(" | ", measured.subList(from, measured.size()));
            if (!line.isEmpty() && longer.length() > MEASURED_CHARACTERS) {
                break;
            }
            line = longer;
        }
        return line;
    }

    /** The message as one line: AssertJ begins its messages with a line break. */
    private static String messageOf(Element failure) {
        return failure.getTextContent()
                .lines()
                .takeWhile(line -> !line.startsWith("\tat "))
                .map(String::strip)
                .collect(Collectors.joining(" "))
                .replaceFirst("^(\\w+\\.)+", "");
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
