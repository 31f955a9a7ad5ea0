package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyTable;
import io.moldau.config.MetricsSubscription;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-client-metrics}. */
@Command(
        description =
                "Prints and changes the subscriptions to the metrics of clients, with the options of Kafka's tool.")
public final class KafkaClientMetrics extends KafkaCommand {

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--alter", description = "Create or change a subscription; an empty value removes a setting")
        private boolean alter;

        @Option(names = "--delete", description = "Delete a subscription")
        private boolean delete;

        @Option(names = "--describe", description = "Print the settings of one subscription, or of all")
        private boolean describe;

        @SuppressWarnings("UnusedVariable") // implied when no other action is given
        @Option(names = "--list", description = "Print the names of the subscriptions")
        private boolean list;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Option(names = "--name", paramLabel = "<name>", description = "The name of the subscription")
    private @Nullable String name;

    @Option(names = "--generate-name", description = "With --alter: a random name in place of --name")
    private boolean generatesName;

    @Option(names = "--interval", paramLabel = "<ms>", description = "The time between two pushes")
    private @Nullable String interval;

    @Option(names = "--match", paramLabel = "<selector=pattern,...>", description = "The clients that subscribe")
    private @Nullable List<String> match;

    @Option(names = "--metrics", paramLabel = "<prefix,...>", description = "The metrics to push; * for all")
    private @Nullable List<String> metrics;

    /** A command that writes to {@code console}. */
    public KafkaClientMetrics(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        ConfigAdmin configs = admin.configs();
        PrintStream out = console.out();
        Map<String, String> settings = settings();
        if (!action.alter && (generatesName || !settings.isEmpty())) {
            throw new Failure("--generate-name, --interval, --match and --metrics need --alter");
        } else if (action.alter) {
            ConfigResource altered = ConfigResource.subscription(nameToAlter());
            Set<String> unset = new HashSet<>(settings.keySet());
            settings.values().removeIf(String::isEmpty);
            unset.removeAll(settings.keySet());
            Futures.await(configs.alter(altered, settings, unset));
            out.println("Altered client metrics config for " + altered.name() + ".");
        } else if (action.delete) {
            Set<String> keys =
                    KeyTable.subscription().keys().stream().map(ConfigKey::name).collect(Collectors.toSet());
            Futures.await(configs.alter(ConfigResource.subscription(required(name, "[name]")), Map.of(), keys));
            out.println("Deleted client metrics config for " + name + ".");
        } else {
            print(configs, out);
        }
        return 0;
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        if (interval != null) {
            settings.put(MetricsSubscription.INTERVAL, interval);
        }
        if (match != null) {
            settings.put("match", String.join(",", match));
        }
        if (metrics != null) {
            settings.put("metrics", String.join(",", metrics));
        }
        return settings;
    }

    private String nameToAlter() {
        if (generatesName == (name != null)) {
            throw new Failure("--alter needs either --name or --generate-name");
        }
        UUID random = UUID.randomUUID();
        // Without the sign bit, the name does not begin with a dash.
        return name != null
                ? name
                : new Uuid(random.getMostSignificantBits() & Long.MAX_VALUE, random.getLeastSignificantBits())
                        .toString();
    }

    private void print(ConfigAdmin configs, PrintStream out) {
        List<ConfigResource> found = Futures.await(configs.list(ConfigResource.Type.CLIENT_METRICS)).stream()
                .filter(each -> name == null || each.name().equals(name))
                .toList();
        if (found.isEmpty() && name != null) {
            out.println("The client metric resource " + name + " doesn't exist and doesn't have dynamic config.");
        }
        for (ConfigResource each : found) {
            if (action.describe) {
                out.println("Client metrics configs for " + Untrusted.visible(each.name()) + " are:");
                Futures.await(configs.describe(each))
                        .forEach(value -> out.println("  " + Untrusted.visible(value.name() + "=" + value.value())));
            } else {
                out.println(Untrusted.visible(each.name()));
            }
        }
    }
}
