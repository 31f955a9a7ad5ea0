package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.admin.TransactionListing;
import io.moldau.broker.inspect.snapshot.TransactionRow;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Listing;
import java.util.List;
import java.util.stream.Stream;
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

        PartialResult<List<TransactionListing>> transactions =
                Futures.await(admin.transactions().list());
        Stream<TransactionRow> rows = transactions.found().stream()
                .filter(each -> !open || each.isOpen())
                .map(TxnList::row);
        Listing.of(TransactionRow.VIEW, rows, "transactional_id", "state", "producer_id", "broker as coordinator")
                .print(format.format(), console.out());
        transactions.checkComplete();
    }

    private static TransactionRow row(TransactionListing listed) {
        return new TransactionRow(
                listed.transactionalId(),
                listed.coordinator(),
                listed.state(),
                listed.producerId(),
                null,
                null,
                null,
                null,
                null,
                null);
    }
}
