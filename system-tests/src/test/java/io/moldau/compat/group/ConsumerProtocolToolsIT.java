package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Apache's kafka-consumer-groups, in two versions, prints the same for a group of the consumer protocol on Moldau as on
 * Apache Kafka 4.3.1. Moldau's tool of that name describes the group as the newer one does.
 */
@Tag("chaos")
class ConsumerProtocolToolsIT {

    private static final String NEW = "4.3.1";

    @RegisterExtension
    static final BrokerFixture MOLDAU = BrokerFixture.of(BrokerKind.MOLDAU, broker -> {
        broker.with("moldau.group.version", "1");
        HeldUpGroup.BROKER_SETTINGS.forEach(broker::with);
    });

    private static final List<String> DESCRIPTIONS = List.of(
            "--list",
            "--list --type --state",
            "--list --type classic",
            "--list --type consumer --state reconciling,empty",
            "--describe --group shop",
            "--describe --group shop --offsets --verbose",
            "--describe --group shop --members",
            "--describe --group shop --members --verbose",
            "--describe --group shop --state",
            "--describe --group shop --state --verbose");

    private static final List<String> CHANGES = List.of(
            "--reset-offsets --group shop --topic orders --to-earliest --execute",
            "--delete-offsets --group shop --topic orders:0",
            "--describe --group shop");

    private final Path directory = MOLDAU.directory();

    @Test
    void theOutputIsTheSame() throws Exception {
        try (KraftBroker kafka = KraftBroker.start(directory.resolve("kafka"), HeldUpGroup.BROKER_SETTINGS);
                HeldUpGroup onKafka = HeldUpGroup.create(kafka.bootstrap());
                HeldUpGroup onMoldau = HeldUpGroup.create(MOLDAU.bootstrap())) {
            List<String> refused = Stream.of(DESCRIPTIONS, CHANGES, List.of("--delete --group shop"))
                    .flatMap(List::stream)
                    .toList();
            compare(kafka, "3.9.2", "held-up", refused);
            compareOwn(compare(kafka, NEW, "held-up", refused));

            for (HeldUpGroup group : List.of(onKafka, onMoldau)) {
                group.settle();
            }
            compareOwn(compare(kafka, NEW, "stable", DESCRIPTIONS));

            for (HeldUpGroup group : List.of(onKafka, onMoldau)) {
                group.leave();
                group.removeMembers();
            }
            // The newer tool would show the epochs, which depend on when a broker computes an empty target.
            compare(kafka, "3.9.2", "empty", DESCRIPTIONS);
            compare(kafka, NEW, "empty", CHANGES);
            compare(kafka, NEW, "deleted", List.of("--delete --group shop", "--list"));
        }
    }

    private static void compareOwn(List<String> expected) {
        for (int i = 0; i < DESCRIPTIONS.size(); i++) {
            String line = DESCRIPTIONS.get(i);
            String output = MoldauCommand.run(MOLDAU.bootstrap(), 0, ("kafka-consumer-groups " + line).split(" ", -1));
            assertThat(normalised(line + "\n" + output)).isEqualTo(expected.get(i));
        }
    }

    /** Returns the output for each line. */
    private List<String> compare(KraftBroker kafka, String version, String phase, List<String> lines)
            throws IOException {
        Path script = Files.write(directory.resolve(phase + "-" + version + ".txt"), lines);
        List<String> expected = run(kafka.bootstrap(), "kafka", version, script);
        assertThat(run(MOLDAU.bootstrap(), "moldau", version, script))
                .hasSameSizeAs(lines)
                .containsExactlyElementsOf(expected);
        return expected;
    }

    private List<String> run(String bootstrap, String broker, String version, Path script) {
        try (JavaProcess tool = JavaProcess.start(
                "kafka-consumer-groups " + version,
                directory.resolve(script.getFileName() + "." + broker),
                List.of("-Xmx128m", Log4j.warnings(directory)),
                ClassPaths.kafkaTools(version),
                List.of(GroupTool.class.getName(), bootstrap, script.toString()))) {
            assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
            return Arrays.stream(tool.output().split("(?m)^" + GroupTool.PROMPT, -1))
                    .skip(1)
                    .map(ConsumerProtocolToolsIT::normalised)
                    .toList();
        }
    }

    /** The lines in order, with placeholders for the ids of members, and for addresses. */
    private static String normalised(String output) {
        return output.replaceAll("(?<= )[\\w-]{22}(?= )", "ID")
                .replaceAll("\\S+:\\d{5} +\\(\\d\\) *", "COORDINATOR ")
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("\tat "))
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}
