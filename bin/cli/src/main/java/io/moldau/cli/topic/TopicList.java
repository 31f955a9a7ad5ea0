package io.moldau.cli.topic;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Listing;
import io.moldau.report.TopicDetails;
import io.moldau.report.TopicReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau topic list}. */
@Command(description = "Lists the topics.")
public final class TopicList extends AdminCommand {

    @Option(names = "--internal", description = "Include internal topics")
    private boolean internal;

    @Option(names = "--details", description = "Add the size, the retention and the groups that have committed offsets")
    private boolean details;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public TopicList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        PartialResult<Listing> topics = details
                ? TopicDetails.list(admin, internal, format.format())
                : PartialResult.complete(TopicReport.list(Futures.await(admin.topics()), internal));
        topics.found().print(format.format(), console.out());
        topics.checkComplete();
    }
}
