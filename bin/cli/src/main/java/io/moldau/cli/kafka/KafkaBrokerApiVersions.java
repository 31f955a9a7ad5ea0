package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.Probe.Failed;
import io.moldau.admin.Probe.Versions;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.ApiKey;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code kafka-broker-api-versions}. */
@Command(description = "Prints the versions of each API that the brokers support, with the options of Kafka's tool.")
public final class KafkaBrokerApiVersions extends KafkaCommand {

    /** The first number of Moldau's own APIs, which other brokers lack. */
    private static final int OWN = 1_000;

    /** A command that writes to {@code console}. */
    public KafkaBrokerApiVersions(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        int failed = 0;
        for (BrokerDescription broker : Futures.await(admin.cluster()).brokers()) {
            Probe probe = Futures.await(admin.probes().probe(broker));
            String result = "ERROR: the broker did not answer";
            if (probe instanceof Answered answered) {
                result = apis(answered.apis());
            } else if (probe instanceof Failed failure) {
                result = "ERROR: " + failure.message();
                failed++;
            }
            console.out()
                    .println(broker.host() + ":" + broker.port() + " (id: " + broker.id() + " rack: " + broker.rack()
                            + ") -> " + result);
        }
        return failed == 0 ? 0 : 1;
    }

    private static String apis(Map<Integer, Versions> offered) {
        Map<Integer, String> lines = new TreeMap<>();
        for (ApiKey api : ApiKey.values()) {
            if (api.id() < OWN) {
                lines.put((int) api.id(), api.apiName() + "(" + api.id() + "): UNSUPPORTED");
            }
        }
        offered.forEach((id, versions) -> lines.put(id, line(id, versions, ApiKey.byId(id))));
        return lines.values().stream().collect(Collectors.joining(",\n\t", "(\n\t", "\n)"));
    }

    private static String line(int id, Versions broker, @Nullable ApiKey api) {
        String range = "(" + id + "): " + broker.lowest()
                + (broker.lowest() == broker.highest() ? "" : " to " + broker.highest());
        if (api == null) {
            return "UNKNOWN" + range;
        }
        int usable = Math.min(broker.highest(), api.highestVersion());
        return api.apiName()
                + range
                + (usable >= Math.max(broker.lowest(), api.lowestVersion())
                        ? " [usable: " + usable + "]"
                        : " [unusable: node too " + (broker.highest() < api.lowestVersion() ? "old" : "new") + "]");
    }
}
