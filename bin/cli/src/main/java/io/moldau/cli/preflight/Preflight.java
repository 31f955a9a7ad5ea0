package io.moldau.cli.preflight;

import io.moldau.admin.Admin;
import io.moldau.broker.maintenance.downgrade.KafkaRelease;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.KafkaReleaseConverter;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau preflight}. */
@Command(
        description = {
            "Says whether Moldau can replace the Kafka broker of this file, with each obstacle and its",
            "remedy. Run it on the broker's machine while the cluster runs, as the broker's user and with",
            "its KAFKA_OPTS. It reads the file, the disks, the brokers and ZooKeeper, and changes nothing.",
            "Exit code: 0 go, also with warnings; 1 no go, or undecided because a part was not examined."
        })
public final class Preflight extends ClusterCommand {

    @Parameters(paramLabel = "<server.properties>", description = "The configuration of the broker")
    private Path path = Path.of("");

    @Option(
            names = "--override",
            paramLabel = "<key=value>",
            description = "Overrides the file, as with broker start; may be repeated")
    private List<String> overrides = new ArrayList<>();

    @Option(names = "--back-to-kafka", description = "Say whether Kafka can replace the Moldau broker of this file")
    private boolean isBackToKafka;

    @Option(
            names = "--kafka-version",
            paramLabel = "<release>",
            converter = KafkaReleaseConverter.class,
            description =
                    "That Kafka: 2.8 to 3.9, or 4 for the way through 3.9 to KRaft (default: 3.9); implies --back-to-kafka")
    private @Nullable KafkaRelease named;

    @Option(
            names = "--accept-downtime",
            description = "Only warn of partitions with too few replicas to serve clients while this broker is away")
    private boolean acceptsDowntime;

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;

    /** A command that writes to {@code console}; {@code pause} separates two samples of replicas that are behind. */
    public Preflight(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    @Override
    public Integer call() {
        isBackToKafka |= named != null;
        BrokerFile file = BrokerFile.read(path, overrides, console);
        int broker = DiskChecks.brokerId(file);
        Report report = new Report();
        try (Admin admin = connect()) {
            LiveCluster cluster = LiveCluster.read(admin, clock, pause, report);
            if (!VersionChecks.findKRaft(file, cluster, report)) {
                VersionChecks.describe(cluster, report);
                examine(new Subject(isBackToKafka, file, broker, cluster, Ensemble.read(file, report)), admin, report);
            }
        }
        if (format.format() == Format.JSON) {
            Json.print(report.document(), console.out());
        } else {
            report.print(console, step(broker));
        }
        return report.isGo() ? 0 : 1;
    }

    private KafkaRelease kafka() {
        return named == null ? KafkaRelease.LAST_WITH_ZOOKEEPER : named;
    }

    private String step(int broker) {
        KafkaRelease first = kafka().first();
        return (isBackToKafka ? "Kafka " + first : "Moldau") + " can replace broker " + broker
                + (first.equals(kafka()) ? "" : ", on the way to Kafka " + kafka());
    }

    private void examine(Subject subject, Admin admin, Report report) {
        if (subject.file().config() == null) {
            report.gap("ZooKeeper, the stored settings and the disks: correct the file first");
        }
        if (isBackToKafka) {
            new WayBackChecks(subject, kafka(), report).examine(admin);
            new ReleaseChecks(subject, kafka(), report).examine();
        } else {
            new VersionChecks(subject, report).examine();
            new SettingChecks(subject, console.environment(), report).examine();
            MachineChecks.examine(subject, console.environment(), report);
        }
        new SettingDifferences(subject, report).examine();
        new StoreChecks(subject, report).examine(clock.millis());
        new DiskChecks(subject, report).examine();
        RestartChecks.examine(subject, acceptsDowntime, report);
    }
}
