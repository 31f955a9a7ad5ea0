package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.TopicReport;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau topic describe}. */
@Command(description = "Shows a topic's partitions and configuration.")
public final class TopicDescribe extends AdminCommand {

    @Parameters(paramLabel = "<topic>", description = "Name of the topic")
    private String name = "";

    @Option(names = "--all-config", description = "Include settings that the topic does not override")
    private boolean allConfig;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public TopicDescribe(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        TopicReport report = TopicReport.of(admin, name, allConfig);
        if (format.format() == Format.JSON) {
            Json.print(report.document(), console.out());
        } else {
            print(report, console.out());
        }
    }

    private static void print(TopicReport report, PrintStream out) {
        TopicDescription topic = report.topic();
        out.println("Topic " + topic.name() + " (" + topic.id() + "), "
                + topic.partitions().size()
                + (topic.partitions().size() == 1 ? " partition" : " partitions") + ", replication factor "
                + topic.replicationFactor());
        if (!report.config().isEmpty()) {
            out.println("Config "
                    + report.config().entrySet().stream()
                            .map(e ->
                                    e.getKey() + "=" + Untrusted.visible(Objects.requireNonNullElse(e.getValue(), "")))
                            .collect(Collectors.joining(" ")));
        }
        report.partitions(Format.TEXT).print(Format.TEXT, out);
        if (!report.tiers().isEmpty()) {
            out.println();
            report.tierListing(Format.TEXT).print(Format.TEXT, out);
        }
    }
}
