package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Listing;
import io.moldau.report.TransactionReport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau txn list}. */
@Command(description = "Lists the transactional ids, each with the state of its last transaction.")
public final class TxnList extends AdminCommand {

    @Option(names = "--open", description = "Only transactions that have not ended")
    private boolean open;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public TxnList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        PartialResult<Listing> transactions = TransactionReport.list(admin, open);
        transactions.found().print(format.format(), console.out());
        transactions.checkComplete();
    }
}
