package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.PartitionChoice;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau txn abort}. */
@Command(
        description = {
            "Ends a hanging transaction in one partition; read_committed consumers skip its records.",
            "Refuses to end one that its coordinator still knows: that would be torn, and ends by itself."
        })
public final class TxnAbort extends AdminCommand {

    @Parameters(paramLabel = "<topic:partition>", description = "The partition, such as orders:3")
    private String choice = "";

    @Option(
            names = "--start-offset",
            paramLabel = "<offset>",
            required = true,
            description = "Where the transaction begins, as moldau txn find-hanging shows it")
    private long startOffset;

    /** A command that writes to {@code console}. */
    public TxnAbort(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<TopicPartition> chosen = PartitionChoice.parse(choice).find(admin);
        if (chosen.size() != 1) {
            throw new Failure("name one partition, such as " + chosen.get(0).topic() + ":0");
        }
        OpenTransaction found = OpenTransaction.abort(admin, chosen.get(0), startOffset);
        console.out()
                .println("Aborted the transaction of producer "
                        + found.producer().producerId() + " in " + found.partition() + ".");
    }
}
