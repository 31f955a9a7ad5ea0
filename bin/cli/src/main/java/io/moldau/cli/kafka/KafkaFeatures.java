package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.FeatureAdmin;
import io.moldau.admin.FeatureAdmin.Offer;
import io.moldau.admin.Futures;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kafka-features}, which prints what the tool of Kafka 3.9 prints. */
@Command(description = "Shows, raises and lowers the levels of features, with the options of Kafka's tool.")
public final class KafkaFeatures extends KafkaCommand {

    private static final String DISABLE = "disable";
    private static final String UPGRADE = "upgrade";

    @Parameters(paramLabel = "describe|upgrade|downgrade|disable", description = "What to do")
    private String action = "";

    @Mixin
    private ControllerOption controller = new ControllerOption();

    @Option(
            names = "--feature",
            paramLabel = "<name=level>",
            description = "A feature and its new level; for disable the name alone. May be repeated")
    private List<String> features = new ArrayList<>();

    @Option(
            names = {"--metadata", "--release-version"},
            paramLabel = "<release>",
            description = "Refused: only Kafka with KRaft has a metadata.version")
    private @Nullable String release;

    @SuppressWarnings("UnusedVariable") // scripts pass it
    @Option(names = "--unsafe", description = "Has no effect: no downgrade loses anything")
    private boolean unsafe;

    @Option(names = "--dry-run", description = "Check the change, and store nothing")
    private boolean dryRun;

    /** A command that writes to {@code console}. */
    public KafkaFeatures(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void addTo(Map<String, String> properties, Console console) {
        controller.addTo(properties);
    }

    @Override
    int run(Admin admin, Console console) {
        switch (action) {
            case "describe" -> Futures.await(admin.features().offers()).forEach(offer -> print(offer, console.out()));
            case UPGRADE, "downgrade", DISABLE -> update(admin.features(), levels(), console.out());
            default -> throw new Failure(action + " is not supported, only describe, upgrade, downgrade and disable");
        }
        return 0;
    }

    private static void print(Offer offer, PrintStream out) {
        out.println(String.join(
                "\t",
                "Feature: " + Untrusted.visible(offer.name()),
                "SupportedMinVersion: " + offer.lowest(),
                "SupportedMaxVersion: " + offer.highest(),
                "FinalizedVersionLevel: " + offer.level(),
                "Epoch: " + (offer.epoch() < 0 ? "-" : Long.toString(offer.epoch()))));
    }

    private SortedMap<String, Short> levels() {
        if (release != null) {
            throw new Failure("this cluster has no metadata.version; name each feature: --feature NAME=LEVEL");
        } else if (features.isEmpty()) {
            throw new Failure("You must specify at least one feature to " + action);
        }
        SortedMap<String, Short> levels = new TreeMap<>();
        for (String feature : features) {
            String[] parts = action.equals(DISABLE) ? new String[] {feature, "0"} : feature.split("=", 2);
            try {
                if (levels.put(parts[0].strip(), Short.valueOf(parts.length == 2 ? parts[1].strip() : "")) != null) {
                    throw new Failure("Feature " + parts[0].strip() + " was specified more than once.");
                }
            } catch (NumberFormatException e) {
                throw new Failure("--feature " + feature + " needs a number as its level: NAME=LEVEL", e);
            }
        }
        return levels;
    }

    private void update(FeatureAdmin admin, SortedMap<String, Short> levels, PrintStream out) {
        int failures = 0;
        for (var each : levels.entrySet()) {
            String name = each.getKey();
            short level = each.getValue();
            String target = action.equals(DISABLE) ? "" : " to " + level;
            try {
                Futures.await(
                        action.equals(UPGRADE) ? admin.raise(name, level, dryRun) : admin.lower(name, level, dryRun));
                out.println(name + (dryRun ? " can be " : " was ") + action + "d" + target + ".");
            } catch (ApiException e) {
                out.println(
                        (dryRun ? "Can not " : "Could not ") + action + " " + name + target + ". " + e.getMessage());
                failures++;
            }
        }
        if (failures > 0) {
            throw new Failure(failures + " out of " + levels.size() + " operation(s) failed.");
        }
    }
}
