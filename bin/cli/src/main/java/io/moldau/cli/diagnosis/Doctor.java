package io.moldau.cli.diagnosis;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.ZooKeeperOptions;
import io.moldau.config.ClientConfig;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import io.moldau.report.health.FactCollector;
import io.moldau.report.health.Facts;
import io.moldau.report.health.Finding;
import io.moldau.report.health.HealthReport;
import io.moldau.report.health.MachineFacts;
import io.moldau.report.health.Severity;
import io.moldau.report.health.ZooKeeperFacts;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau doctor}. */
@Command(
        description = {
            "Examines the cluster from this machine, as a client sees it. For each thing that is wrong,",
            "or will go wrong, it says what it is, why it matters and what to do. It changes nothing.",
            "What is broken or degraded is what moldau cluster health reports; the rest is a risk.",
            "Advice names a safer setting, and does not count as a finding.",
            "Exit code: 0 without findings, 1 with findings or if the cluster cannot be reached."
        })
public final class Doctor extends ClusterCommand {

    @Mixin
    private ZooKeeperOptions zooKeeper = new ZooKeeperOptions();

    @Option(names = "--local", description = "Examine this machine and the brokers that run on it as well")
    private boolean local;

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;

    /** A command that writes to {@code console}; {@code clock} is compared with the clocks of the brokers. */
    public Doctor(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    @Override
    public Integer call() {
        try (Admin admin = connect()) {
            FactCollector collector = new FactCollector(admin, clock, pause);
            Facts facts = collector.collectAll(
                    isRemote(Objects.requireNonNull(clientProperties().get("bootstrap.servers"))));
            ZkEnsemble ensemble = zooKeeper.ensemble(console);
            ZooKeeperFacts nodes = ensemble == null ? null : ZooKeeperReader.read(ensemble, clock.millis());
            MachineFacts machine = local ? new MachineReader(Path.of("/proc")).read(facts.directories()) : null;
            List<Finding> findings = new ArrayList<>(HealthReport.diagnose(facts.with(nodes, machine)));
            List<Finding> advice = findings.stream()
                    .filter(finding -> finding.severity() == Severity.ADVICE)
                    .toList();
            findings.removeAll(advice);
            collector.gaps().forEach(gap -> console.err().println("moldau: " + gap));
            print(facts, findings, advice, collector.gaps());
            return findings.isEmpty() ? 0 : 1;
        }
    }

    /** Whether a bootstrap server is another machine than this. */
    private static boolean isRemote(String bootstrap) {
        return ClientConfig.of(Map.of("bootstrap.servers", bootstrap)).bootstrapServers().stream()
                .anyMatch(server -> {
                    try {
                        return !InetAddress.getByName(server.host()).isLoopbackAddress();
                    } catch (UnknownHostException e) {
                        return false;
                    }
                });
    }

    private void print(Facts facts, List<Finding> findings, List<Finding> advice, List<String> gaps) {
        if (format.format() == Format.JSON) {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("findings", Finding.maps(findings));
            document.put("advice", Finding.maps(advice));
            document.put("not_examined", gaps);
            Json.print(document, console.out());
        } else {
            FindingPrinter.print(findings, console);
            FindingPrinter.print(advice, console);
            console.err()
                    .println(
                            findings.isEmpty()
                                    ? (gaps.isEmpty()
                                                    ? "Nothing is wrong with "
                                                    : "Not everything could be examined; the rest has no finding in ")
                                            + facts.summary()
                                    : findings.size()
                                            + (findings.size() == 1 ? " finding in " : " findings in ")
                                            + facts.summary());
        }
    }
}
