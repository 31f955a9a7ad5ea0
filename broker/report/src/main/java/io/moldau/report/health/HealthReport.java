package io.moldau.report.health;

import io.moldau.admin.Admin;
import io.moldau.admin.UnreachableException;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.report.Pause;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Whether a cluster is healthy, and if not, why and what to do. */
public record HealthReport(Verdict verdict, String summary, List<Finding> findings) {

    /**
     * The rules of a healthy cluster: only they can call it broken or degraded. They include the brokers' addresses, as
     * a dead broker remains the leader of its partitions until its ZooKeeper session expires.
     */
    public static final List<Check> CHECKS = Stream.<Check>concat(
                    Stream.<Check>concat(Stream.of(HealthCheck.values()), Stream.of(QuorumCheck.values())),
                    Stream.of(
                            EndpointCheck.WILDCARD_ADDRESS,
                            EndpointCheck.UNKNOWN_HOST,
                            EndpointCheck.CONNECTION_REFUSED,
                            EndpointCheck.NO_ANSWER,
                            EndpointCheck.NO_BROKER,
                            EndpointCheck.OTHER_BROKER,
                            EndpointCheck.OTHER_CLUSTER))
            .toList();

    /** The health of a cluster, with its exit code. */
    public enum Verdict {
        HEALTHY(0),
        DEGRADED(1),
        BROKEN(2),
        UNREACHABLE(2);

        private final int exitCode;

        Verdict(int exitCode) {
            this.exitCode = exitCode;
        }

        /** The exit code of a command that reports this. */
        public int exitCode() {
            return exitCode;
        }

        /** As users see it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Examines a cluster.
     *
     * @param pause between two samples of a replica that is catching up
     * @param gaps receives what could not be examined, one line for each
     */
    public static HealthReport of(Admin admin, InstantSource clock, Pause pause, Consumer<String> gaps) {
        FactCollector collector = new FactCollector(admin, clock, pause);
        try {
            Facts facts =
                    collector.collect(Set.of("min.insync.replicas", TopicTiering.ENABLE, TopicConfig.UNCONFIRMED));
            List<Finding> findings = Check.examine(facts, CHECKS);
            collector.gaps().forEach(gaps);
            Verdict verdict = findings.isEmpty()
                    ? Verdict.HEALTHY
                    : findings.get(0).severity() == Severity.BROKEN ? Verdict.BROKEN : Verdict.DEGRADED;
            return new HealthReport(verdict, facts.summary(), findings);
        } catch (UnreachableException e) {
            return new HealthReport(Verdict.UNREACHABLE, String.valueOf(e.getMessage()), List.of());
        }
    }

    /**
     * What all rules find, the worst first. What the rules of health do not find is a risk at most, so the broken and
     * degraded findings are exactly those of a report on the same facts.
     */
    public static List<Finding> diagnose(Facts facts) {
        List<Check> others =
                Check.all().stream().filter(check -> !CHECKS.contains(check)).toList();
        return Stream.concat(
                        Check.examine(facts, CHECKS).stream(),
                        Check.examine(facts, others).stream().map(HealthReport::asRisk))
                .sorted(Finding.ORDER)
                .toList();
    }

    private static Finding asRisk(Finding finding) {
        return finding.severity() == Severity.ADVICE
                ? finding
                : new Finding(finding.check(), Severity.RISK, finding.problem(), finding.effect(), finding.remedy());
    }

    /** The whole report as JSON values. */
    public Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("health", verdict);
        document.put("summary", summary);
        document.put("reasons", Finding.maps(findings));
        return document;
    }
}
