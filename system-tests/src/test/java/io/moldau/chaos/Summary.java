package io.moldau.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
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
 * message and the seed.
 */
public final class Summary {

    /** A test class without measurements that took less than this is only counted. */
    private static final double MIN_LISTED_S = 10;

    /** As in protocol/compat/target/surefire-reports/TEST-Name.xml. */
    private static final int REPORT_DEPTH = 5;

    private static final int MOST_LINES = 4;
    private static final int MOST_CHARACTERS = 160;

    private record Result(String name, double seconds, int tests, List<String> failures, List<String> measured) {

        boolean isListed() {
            return seconds >= MIN_LISTED_S || !failures.isEmpty() || !measured.isEmpty();
        }
    }

    private Summary() {}

    /** Reads the reports of all modules below the directory that the argument names. */
    public static void main(String[] args) throws IOException {
        List<Result> results;
        try (Stream<Path> files = Files.walk(Path.of(args[0]), REPORT_DEPTH)) {
            results = files.map(Path::toFile)
                    .filter(file -> file.getName().matches("TEST-.*\\.xml"))
                    .map(Summary::read)
                    .sorted(Comparator.comparingDouble(Result::seconds).reversed())
                    .toList();
        }
        StringBuilder page = new StringBuilder("\n");
        results.stream().filter(Result::isListed).forEach(result -> describe(result, page));
        long failed =
                results.stream().filter(result -> !result.failures().isEmpty()).count();
        page.append("%d classes with %d tests; %d classes failed%n"
                .formatted(
                        results.size(), results.stream().mapToInt(Result::tests).sum(), failed));
        System.out.println(page);
    }

    private static void describe(Result result, StringBuilder page) {
        page.append("%-6s %5.0f s  %s%n"
                .formatted(result.failures().isEmpty() ? "ok" : "FAILED", result.seconds(), result.name()));
        Stream.concat(result.failures().stream(), result.measured().stream())
                .forEach(line -> page.append("                 ")
                        .append(line, 0, Math.min(line.length(), MOST_CHARACTERS))
                        .append('\n'));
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
                measured.subList(Math.max(0, measured.size() - MOST_LINES), measured.size()));
    }

    private static Stream<Element> elements(Element suite, String tag) {
        NodeList found = suite.getElementsByTagName(tag);
        return IntStream.range(0, found.getLength()).<Node>mapToObj(found::item).map(Element.class::cast);
    }
}
