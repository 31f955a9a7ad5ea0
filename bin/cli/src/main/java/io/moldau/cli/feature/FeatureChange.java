package io.moldau.cli.feature;

import io.moldau.admin.Admin;
import io.moldau.admin.FeatureAdmin;
import io.moldau.admin.FeatureDescription;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Untrusted;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau feature raise} and {@code moldau feature lower}. */
public abstract class FeatureChange extends AdminCommand {

    @Parameters(index = "0", paramLabel = "<feature>", description = "A name from moldau feature list")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "<level>",
            description = "The new level (default: the highest for raise, 0 for lower)")
    private @Nullable Short asked;

    @Option(names = "--dry-run", description = "Check the change, and store nothing")
    private boolean dryRun;

    @Mixin
    private FormatOption format = new FormatOption();

    private final boolean raises;

    private FeatureChange(Console console, AdminFactory admins, boolean raises) {
        super(console, admins);
        this.raises = raises;
    }

    /** {@code moldau feature raise}. */
    @Command(description = "Raises the level of a feature. Every live broker must know the new level.")
    public static final class Raise extends FeatureChange {

        /** A command that writes to {@code console}. */
        public Raise(Console console, AdminFactory admins) {
            super(console, admins, true);
        }
    }

    /** {@code moldau feature lower}. */
    @Command(description = "Lowers the level of a feature, or turns it off.")
    public static final class Lower extends FeatureChange {

        /** A command that writes to {@code console}. */
        public Lower(Console console, AdminFactory admins) {
            super(console, admins, false);
        }
    }

    @Override
    protected void run(Admin admin, Console console) {
        FeatureAdmin features = admin.features();
        FeatureDescription before = find(Futures.await(features.describe()));
        int level = Objects.requireNonNullElse(asked, raises ? (short) before.highest() : (short) 0);
        try {
            Futures.await(raises ? features.raise(name, level, dryRun) : features.lower(name, level, dryRun));
        } catch (ApiException e) {
            throw new ApiException(
                    e.error(),
                    "cannot " + (raises ? "raise " : "lower ") + name + " to " + level + ": " + e.getMessage());
        }
        if (format.format() == Format.JSON) {
            Map<String, @Nullable Object> document = new LinkedHashMap<>();
            document.put("feature", name);
            document.put("before", before.stored());
            document.put("level", level);
            document.put("dry_run", dryRun);
            Json.print(document, console.out());
        } else if (level == before.stored()) {
            console.out().println(name + " stays at " + level + ".");
        } else {
            String verb = raises ? (dryRun ? "Would raise " : "Raised ") : (dryRun ? "Would lower " : "Lowered ");
            console.out().println(verb + name + " from " + before.stored() + " to " + level + ".");
            if (!dryRun && name.equals(Feature.TRANSACTIONS.name())) {
                console.out()
                        .println(
                                raises
                                        ? "Producers that start from now on get it."
                                        : "A running producer changes its protocol within its next three transactions.");
            } else if (!dryRun && name.equals(Feature.GROUPS.name())) {
                console.out()
                        .println(
                                raises
                                        ? "Consumers may use group.protocol=consumer."
                                        : "Consumers with group.protocol=consumer fail; their offsets stay.");
            } else if (name.equals(Feature.SHARE.name())) {
                console.out()
                        .println(
                                raises
                                        ? "At this level consumers may form share groups."
                                        : "At this level the members of share groups fail; what the groups have acknowledged stays.");
            } else if (name.equals(Feature.REMOTE.name())) {
                console.out()
                        .println(
                                raises
                                        ? "At this level topics may set remote.storage.enable=true, and tiered ones upload."
                                        : "At this level tiered topics upload nothing, so their disks fill. What the bucket has stays there, and readable: only remote.storage.enable=false brings it back to the disks, as Kafka needs it.");
            } else if (!raises && name.equals(Feature.GROUPS.name())) {
                console.out().println("Consumers with group.protocol=consumer would fail; their offsets would stay.");
            }
        }
    }

    private FeatureDescription find(List<FeatureDescription> known) {
        String names = known.stream().map(FeatureDescription::name).collect(Collectors.joining(", "));
        return known.stream()
                .filter(feature -> feature.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure("there is no feature " + name + "; the live brokers know "
                        + (known.isEmpty() ? "none" : Untrusted.visible(names))
                        + (name.equals(Feature.REMOTE.name())
                                ? ". Only a broker with " + RemoteConfig.ENABLE + "=true has it"
                                : "")));
    }
}
