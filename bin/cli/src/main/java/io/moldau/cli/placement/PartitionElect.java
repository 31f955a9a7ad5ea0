package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.action.LeaderElection;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau partition elect}. */
@Command(
        description = {
            "Lets the preferred leader, the first replica, take over the partitions that another",
            "broker leads. With --unclean the longest log on a live broker leads a partition without",
            "a leader: records that only absent replicas have are then gone. The command first shows",
            "where each log ends, and what would be lost."
        })
public final class PartitionElect extends AdminCommand {

    @Parameters(paramLabel = "<topic[:n,n]>", arity = "0..*", description = "All partitions of a topic, or some")
    private List<String> names = List.of();

    @Option(
            names = {"-a", "--all"},
            description = "All partitions of the cluster")
    private boolean all;

    @Option(names = "--unclean", description = "Elect a leader for partitions without one, and accept the loss")
    private boolean unclean;

    @Option(
            names = "--dry-run",
            description = "Only show which partitions need an election, and with --unclean its outcome")
    private boolean dryRun;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public PartitionElect(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (all == !names.isEmpty()) {
            throw new Failure("name the partitions, <topic> or <topic:0,1>, or use --all");
        }
        LeaderElection election = new LeaderElection(names, unclean);
        // The losses go to the error stream, so that the output stays one table or one JSON value.
        LeaderElection.Result result = election.elect(admin, dryRun, console.err()::println);
        result.listing().print(format.format(), console.out());
        if (result.needed() == 0) {
            console.err().println(election.nothingToDo());
        }
        if (result.failed() > 0) {
            throw new Failure(result.failures());
        }
    }
}
