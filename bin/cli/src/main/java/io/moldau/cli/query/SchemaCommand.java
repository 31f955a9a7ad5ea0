package io.moldau.cli.query;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.message.DescribeRelationsResponse.DescribedRelation;
import io.moldau.report.Format;
import io.moldau.report.SchemaReport;
import io.moldau.report.Untrusted;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau schema}. */
@Command(description = "Prints the relations that moldau query reads, with the meaning of each column.")
public final class SchemaCommand extends AdminCommand {
    @Parameters(paramLabel = "<relation>", description = "Only these relations")
    private List<String> names = List.of();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public SchemaCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<DescribedRelation> all = Futures.await(admin.queries().schema());
        List<DescribedRelation> chosen = names.isEmpty()
                ? all
                : names.stream().map(name -> find(name, all)).toList();
        if (format.format() == Format.JSON) {
            SchemaReport.list(chosen).print(Format.JSON, console.out());
            return;
        }
        for (DescribedRelation relation : chosen) {
            console.out().println(Untrusted.visible(relation.name() + ": " + relation.meaning()));
            SchemaReport.columns(relation).lines().stream()
                    .skip(1)
                    .forEach(line -> console.out().println("  " + line));
            console.out().println();
        }
    }

    private static DescribedRelation find(String name, List<DescribedRelation> all) {
        return all.stream()
                .filter(relation -> relation.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new Failure("there is no relation " + name + "; there are: "
                        + all.stream().map(DescribedRelation::name).collect(Collectors.joining(", "))));
    }
}
