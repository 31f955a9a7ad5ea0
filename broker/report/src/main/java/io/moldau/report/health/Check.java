package io.moldau.report.health;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One rule about a healthy cluster. Each rule is a constant of an enum that implements this interface. */
public interface Check {

    int MAX_NAMES = 3;

    /** The name of the constant. */
    String name();

    /** Adds a finding for each violation of the rule. */
    void examine(Facts facts, Findings findings);

    /** Every rule: a new constant in one of these enums is all that a new check needs. */
    static List<Check> all() {
        return Stream.<Check[]>of(
                        HealthCheck.values(),
                        EndpointCheck.values(),
                        SetupCheck.values(),
                        DiskCheck.values(),
                        GroupCheck.values(),
                        ZooKeeperCheck.values(),
                        QuorumCheck.values(),
                        MachineCheck.values())
                .flatMap(Stream::of)
                .toList();
    }

    /** The rules about the nodes in ZooKeeper. */
    static List<Check> ofZooKeeper() {
        return List.<Check>of(ZooKeeperCheck.values());
    }

    /** Applies all of these rules; returns what they find, the worst first. */
    static List<Finding> examine(Facts facts, Collection<? extends Check> checks) {
        List<Finding> all = new ArrayList<>();
        for (Check check : checks) {
            String name = check.name().toLowerCase(Locale.ROOT);
            check.examine(
                    facts,
                    (severity, problem, effect, remedy) ->
                            all.add(new Finding(name, severity, problem, effect, remedy)));
        }
        all.sort(Finding.ORDER);
        return all;
    }

    /** Receives the findings of one check. */
    interface Findings {
        void add(Severity severity, String problem, String effect, String remedy);
    }

    /** The first few of many names, internal topics last: "orders-0, orders-1, orders-2 and 7 more". */
    static String some(Collection<?> names) {
        String first = names.stream()
                .map(String::valueOf)
                .sorted(Comparator.comparing(Finding::isInternal))
                .limit(MAX_NAMES)
                .collect(Collectors.joining(", "));
        return names.size() <= MAX_NAMES ? first : first + " and " + (names.size() - MAX_NAMES) + " more";
    }
}
