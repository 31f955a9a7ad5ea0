package io.moldau.compat.tools;

import io.moldau.compat.tools.ToolRun.Result;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a tool printed, as far as it must be the same for every broker: without ids, times, addresses and rates, without
 * the sentences in which a broker explains an error, and without the settings whose defaults are safer in Moldau.
 */
record ToolOutput(List<String> lines, int exitCode) {

    private record Rule(String pattern, String replacement) {}

    private static final List<Rule> RULES = List.of(
            new Rule("(127\\.0\\.0\\.1|localhost):\\d+", "ADDRESS"),
            new Rule("\\badminclient-\\d+", "CLIENT"), // counts the repetitions of earlier steps too
            // kafka-acls: blanks mark the first and the last entry of a hash table
            new Rule("^ ?(\\t\\(principal=.*\\)) ?$", "$1"),
            // kafka-acls refuses this without asking a broker, and lists a hash set of enum constants
            new Rule("(only supports operations) .*", "$1"),
            new Rule("[A-Za-z0-9+/]{86}==", "HMAC"),
            new Rule("^[\\w-]{22}(?= HMAC)|(?<=tokenId : )[\\w-]{22}$", "TOKEN"),
            new Rule("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d", "TIME"),
            new Rule("\\bscripts-\\d\\b", "NAME"),
            new Rule("/\\S*/(data|tools-[0-9.]+)\\b", "DIRECTORY"),
            new Rule("(TopicId|Cluster ID): [\\w-]{22}", "$1: ID"),
            new Rule("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "UUID"),
            // first, since thirteen decimals may look like a time
            new Rule("\"(avg_throughput|size)\":[0-9.E]+", "\"$1\":N"),
            new Rule("\\b(1[7-9]|2\\d)\\d{11}\\b", "TIME"),
            new Rule("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d[:,]\\d{3}", "TIME"),
            new Rule("\\b\\d+(\\.\\d+)? (ms|records/sec|MB/sec)\\b", "N $2"),
            new Rule("\\b(producerId: ?)\\d+", "$1ID"), // depends on how often producers asked for one
            // the coordinator of a transactional id, and its producer id
            new Rule("^perf +\\t\\d+ +\\t\\d+ +", "perf "),
            new Rule("^\\d+ +(\\tperf +\\t)\\d+ +", "$1"),
            new Rule("TIME +\\t\\d+ +", "TIME "), // for how long a transaction has run
            // of a batch, whose timestamps take more or fewer bytes
            new Rule("\\b(size|crc): \\d+", "$1: N"),
            new Rule("^(__consumer_offsets:\\d+):\\d+", "$1"), // consumers commit now and then
            new Rule("(Cannot execute because there is an existing partition assignment\\.).*", "$1"), // advice
            // kafka-consumer-perf-test: MB and records, among rates
            new Rule("^TIME, TIME, ([0-9.]+), [0-9.]+, (\\d+), .*", "$1 MB, $2 records"),
            // kafka-consumer-groups 4 gets an error for an unknown group from DescribeGroups 6, which Kafka 3.9 lacks
            new Rule(
                    "^Error: Executing .*: the group (\\S+) does not exist.*",
                    "Error: Consumer group '$1' does not exist."),
            new Rule("(errors\\.\\w+Exception): .*", "$1"),
            new Rule("(Error while executing [\\w ]+ command :) .*", "$1"), // the exception is in the next line
            new Rule("^(Could not \\w+ [\\w.]+( to \\d+)?)\\. .*", "$1"),
            // kafka-topics: N/A without DescribeTopicPartitions, which Kafka does not offer with ZooKeeper
            new Rule("\\tElr: (N/A)?\\tLastKnownElr: ?(N/A)?$", ""),
            // kafka-broker-api-versions: Moldau offers later versions of some APIs
            new Rule("^(\\t\\w+\\(\\d+\\)): .*", "$1"));

    /** The keys whose defaults differ from Kafka's, as KeyTableTest lists them, and ZooKeeper's address. */
    private static final String OTHER_DEFAULTS =
            "  (auto\\.create\\.topics\\.enable|controlled\\.shutdown\\.retry\\.backoff\\.ms"
                    + "|log\\.dir|(log\\.)?message\\.timestamp\\.after\\.max\\.ms|moldau\\.[a-z0-9.]+|num\\.recovery\\.threads\\.per\\.data\\.dir"
                    + "|replica\\.lag\\.time\\.max\\.ms|sasl\\.enabled\\.mechanisms|sasl\\.mechanism\\.inter\\.broker\\.protocol"
                    + "|(replica\\.)?socket\\.(send|receive)\\.buffer\\.bytes"
                    + "|group\\.share\\.partition\\.max\\.record\\.locks"
                    + "|socket\\.listen\\.backlog\\.size|zookeeper\\.(connect|session\\.timeout\\.ms))=.*";

    /** The tools that print in the order of a hash table. */
    private static final Set<String> UNORDERED =
            Set.of("kafka-acls", "kafka-broker-api-versions", "kafka-delegation-tokens", "kafka-delete-records");

    /** kafka-configs prints these lines, and the quotas in each, in the order of hash tables. */
    private static final String QUOTAS = "Quota configs for ";

    /** Standard error, and the log and stack traces, which these runs have on standard output. */
    private static final String NOT_FOR_SCRIPTS = "(2> |ERROR |Caused by: |org\\.apache\\.|java\\.).*";

    static ToolOutput of(Result result) {
        Stream<String> lines = result.output().stream()
                .filter(line -> !line.contains("\tat ")
                        && !line.matches("\\d+ records sent.* max latency\\.") // progress, on a busy machine
                        && !line.matches(
                                ".*(admin-client-network-thread exited|DisconnectException)") // as the tool ends
                        && !line.contains("ERROR Reconfiguration failed") // Log4j 2 has no settings here
                        && !line.matches("(2> )?(java|Caused by).*GroupIdNotFoundException: the group .*")
                        && !line.matches("\\tUNKNOWN\\(9[0-2]\\).*") // the APIs for the offsets of share groups
                        && !line.matches(OTHER_DEFAULTS))
                .map(ToolOutput::normalised);
        Step step = Step.of(result.step());
        if (step.stopAt() != null) {
            lines = lines.distinct(); // the tool repeats its report until the stop reaches it
        }
        boolean isUnordered =
                UNORDERED.contains(step.tool()) || result.output().stream().anyMatch(line -> line.startsWith(QUOTAS));
        return new ToolOutput((isUnordered ? lines.sorted() : lines).toList(), result.exitCode());
    }

    /** Without standard error and log lines, in alphabetical order. */
    ToolOutput forScripts() {
        return new ToolOutput(
                lines.stream()
                        .filter(line -> !line.isBlank() && !line.matches(NOT_FOR_SCRIPTS))
                        .sorted()
                        .toList(),
                exitCode);
    }

    private static String normalised(String line) {
        String same = line;
        for (Rule rule : RULES) {
            same = same.replaceAll(rule.pattern(), rule.replacement());
        }
        if (same.startsWith(QUOTAS)) {
            String[] parts = same.split("(?<= are )", 2);
            return parts[0] + Arrays.stream(parts[1].split(", ", -1)).sorted().collect(Collectors.joining(", "));
        }
        // Kafka's verifiable clients order some fields by reflection; ours print the order of Java 17.
        if (Runtime.version().feature() > 17 && same.startsWith("{\"timestamp\"")) {
            return Arrays.stream(same.split("[{},]", -1)).sorted().collect(Collectors.joining(","));
        }
        return same;
    }

    @Override
    public String toString() {
        return String.join("\n", lines) + "\nexit " + exitCode;
    }
}
