package io.moldau.bench;

import io.moldau.process.BrokerFixture;
import io.moldau.process.CpuTime;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Measures how long a person waits for {@code bin/moldau dev} and {@code bin/moldau topic list}, launcher included. */
final class StartTime {
    private static final Pattern READY = Pattern.compile("ready at (\\S+)");

    /** In seconds, or as ratios. */
    private record Run(double dev, double devCpu, double topicList) {
        Run over(Run other) {
            return new Run(dev / other.dev, devCpu / other.devCpu, topicList / other.topicList);
        }
    }

    private StartTime() {}

    /** Arguments: how many runs, then one checkout or two. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int count = Integer.parseInt(args[0]);
        List<String> checkouts = new ArrayList<>(List.of(args).subList(1, args.length));
        Map<String, List<Run>> runs = new LinkedHashMap<>();
        for (String checkout : checkouts) {
            measure(checkout); // may record the class-data archive
            runs.put(checkout, new ArrayList<>());
        }
        for (int run = 0; run < count; run++) {
            for (String checkout : checkouts) {
                Objects.requireNonNull(runs.get(checkout)).add(measure(checkout));
            }
            Collections.reverse(checkouts);
        }
        System.out.println("checkout\tdev_s\tdev_cpu_s\ttopic_list_s");
        runs.forEach(StartTime::print);
        if (runs.size() == 2) {
            List<List<Run>> both = List.copyOf(runs.values());
            print(
                    "ratio",
                    IntStream.range(0, count)
                            .mapToObj(
                                    run -> both.get(0).get(run).over(both.get(1).get(run)))
                            .toList());
        }
    }

    private static void print(String label, List<Run> runs) {
        System.out.println(String.join(
                "\t", label, Spread.of(runs, Run::dev), Spread.of(runs, Run::devCpu), Spread.of(runs, Run::topicList)));
    }

    private static Run measure(String checkout) throws IOException, InterruptedException {
        String launcher = checkout + "/bin/moldau";
        Path directory = BrokerFixture.freshDirectory("StartTime");
        ProcessBuilder command = new ProcessBuilder(launcher, "dev", "--port=0", "--data=" + directory.resolve("data"))
                .redirectError(Redirect.INHERIT);
        command.environment().put("LOG_DIR", directory.toString());
        long startNs = System.nanoTime();
        Process dev = command.start();
        try {
            Matcher ready = READY.matcher(String.valueOf(dev.inputReader().readLine()));
            if (!ready.find()) {
                throw new IllegalStateException(launcher + " dev did not get ready");
            }
            double seconds = secondsSince(startNs);
            double cpuSeconds = CpuTime.secondsOf(List.of(dev.pid()));
            listTopics(launcher, ready.group(1)); // the broker loads classes for its first client
            return new Run(seconds, cpuSeconds, listTopics(launcher, ready.group(1)));
        } finally {
            dev.destroyForcibly().waitFor();
        }
    }

    private static double listTopics(String launcher, String bootstrap) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        Process list = new ProcessBuilder(launcher, "topic", "list", "--bootstrap", bootstrap)
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.INHERIT)
                .start();
        if (list.waitFor() != 0) {
            throw new IllegalStateException(launcher + " topic list failed");
        }
        return secondsSince(startNs);
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
