package io.moldau.cli.feature;

import io.moldau.admin.Admin;
import io.moldau.admin.FeatureDescription;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau feature list}. */
@Command(
        description = {
            "Lists the features that Kafka 3.9 does not know, with their levels; 0 is off.",
            "The stored level is in force while every live broker knows it. The last column names those that do not."
        })
public final class FeatureList extends AdminCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public FeatureList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<FeatureDescription> features = Futures.await(admin.features().describe());
        Listing listing = new Listing("feature", "stored", "in_force", "highest", "held_back_by");
        features.forEach(
                each -> listing.row(each.name(), each.stored(), each.inForce(), each.highest(), each.heldBackBy()));
        listing.print(format.format(), console.out());
        if (features.isEmpty() && format.format() == Format.TEXT) {
            console.err().println("No live broker has features: Kafka with ZooKeeper knows none.");
        }
    }
}
