package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.message.DescribeRulesResponse;
import io.moldau.protocol.message.DescribeRulesResponse.DerivedRelation;
import io.moldau.report.Listing;
import io.moldau.report.Untrusted;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau rules list}. */
@Command(
        description =
                "Lists the derived relations with their files and sizes, and names the rules that are switched off.")
public final class RulesList extends AdminCommand {
    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public RulesList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        DescribeRulesResponse rules = Futures.await(admin.rules().describe());
        Listing listing = new Listing("file", "relation", "declared_as", "rows", "status");
        for (DerivedRelation each : rules.relations()) {
            listing.row(
                    each.file(),
                    each.name(),
                    each.purpose(),
                    each.failure() == null ? each.rows() : null,
                    Objects.requireNonNullElse(each.failure(), "evaluated"));
        }
        listing.print(format.format(), console.out());
        rules.gaps().forEach(gap -> console.err().println("warning: " + Untrusted.visible(gap)));
    }
}
