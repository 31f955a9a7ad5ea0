package io.moldau.chaos.suite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** The program behind {@code .ci/long}, which describes its arguments. Runs in the root of the checkout. */
public final class LongRun {

    private LongRun() {}

    public static void main(String[] args) throws IOException, InterruptedException, ExecutionException {
        Path root = Path.of("").toAbsolutePath();
        List<String> options =
                Stream.of(args).filter(arg -> arg.startsWith("-")).toList();
        List<String> names = Stream.of(args).filter(arg -> !arg.startsWith("-")).toList();
        List<Entry> entries = select(Entry.readAll(root), names);
        Path leftFile = Path.of(System.getProperty("long.left"));
        if (names.isEmpty()) {
            List<String> leftLast = Files.exists(leftFile) ? Files.readAllLines(leftFile) : List.of();
            entries = Schedule.ordered(entries, leftLast, Integer.getInteger("long.turn", 0));
        }
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));

        long startNs = System.nanoTime();
        Duration spent = Duration.ofSeconds(Long.getLong("long.spent.s", 0));
        Forks forks = new Forks(root, options);
        Schedule.Result result = new Schedule(
                        Runtime.getRuntime().availableProcessors(),
                        () -> spent.plusNanos(System.nanoTime() - startNs),
                        Executors.newCachedThreadPool(),
                        forks)
                .run(entries);

        if (names.isEmpty()) {
            Files.createDirectories(leftFile.getParent());
            Files.write(leftFile, namesOf(result.left()));
        }
        // A CI may show only the end of the output.
        System.out.print(forks.failures());
        print("Ran out of time, and ran once more, alone", result.repeated());
        print("Not started after " + Schedule.LAST_START.toMinutes() + " minutes", result.left());
        print("FAILED, with logs in target/long and system-tests/target/runs", result.failed());
        int failed = result.failed().size();
        System.out.printf(
                "long: %d passed, %d failed, %d skipped%n",
                result.outcomes().size() - failed, failed, result.left().size());
        System.exit(failed == 0 ? 0 : 1);
    }

    /** The parts and classes with these names; without names, all that assert no duration. */
    static List<Entry> select(List<Entry> all, List<String> names) {
        if (names.isEmpty()) {
            return all.stream().filter(entry -> !entry.isTimed()).toList();
        }
        return names.stream()
                .flatMap(name -> named(all, name).stream())
                .distinct()
                .toList();
    }

    private static List<Entry> named(List<Entry> all, String name) {
        List<Entry> found = all.stream()
                .filter(entry -> entry.part().equals(name) || entry.name().equals(name))
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException(".ci/long-tests has no part or class " + name + "; its parts are "
                    + all.stream().map(Entry::part).distinct().toList());
        }
        return found;
    }

    private static List<String> namesOf(List<Entry> entries) {
        return entries.stream().map(Entry::name).toList();
    }

    private static void print(String title, List<Entry> entries) {
        if (!entries.isEmpty()) {
            System.out.println(title + ": " + String.join(" ", namesOf(entries)));
        }
    }
}
