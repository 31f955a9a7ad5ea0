package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TransactionDescription;
import io.moldau.admin.TransactionListing;
import io.moldau.broker.snapshot.TransactionRow;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.Listing;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau txn describe}. */
@Command(
        description =
                "Shows the last transaction of a transactional id: its partitions, and how long it has been open.")
public final class TxnDescribe extends AdminCommand {

    @Parameters(paramLabel = "<transactional-id>", description = "The producer's transactional.id")
    private String id = "";

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;

    /** A command that writes to {@code console}; the age of a transaction is relative to the time of {@code clock}. */
    public TxnDescribe(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    protected void run(Admin admin, Console console) {
        TransactionDescription found = find(admin);
        TransactionListing listed = found.listing();
        TransactionRow row = new TransactionRow(
                id,
                listed.coordinator(),
                listed.state(),
                listed.producerId(),
                found.producerEpoch(),
                found.partitions().size(),
                found.timeoutMs(),
                found.startMs(),
                null,
                null);
        Listing.of(
                        TransactionRow.VIEW,
                        Stream.of(row),
                        "transactional_id",
                        "state",
                        "producer_id",
                        "producer_epoch",
                        "broker as coordinator",
                        "timeout_ms")
                .with("open_ms", List.of(found), this::openMs)
                .with("partitions", List.of(found), TransactionDescription::partitions)
                .print(format.format(), console.out());
    }

    private @Nullable Long openMs(TransactionDescription found) {
        return found.listing().isOpen() && found.startMs() >= 0 ? clock.millis() - found.startMs() : null;
    }

    private TransactionDescription find(Admin admin) {
        try {
            return Futures.await(admin.transactions().describe(id));
        } catch (ApiException e) {
            throw e.error() == ErrorCode.TRANSACTIONAL_ID_NOT_FOUND
                    ? new Failure("no producer has used the transactional id '" + id
                            + "' lately; moldau txn list shows those that are known")
                    : e;
        }
    }
}
