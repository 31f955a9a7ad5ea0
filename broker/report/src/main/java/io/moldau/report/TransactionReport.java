package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;

/** The transactional ids of a cluster. */
public final class TransactionReport {

    private TransactionReport() {}

    /**
     * Asks for one row for each id, with the state of its last transaction.
     *
     * @param open only transactions that have not ended
     */
    public static PartialResult<Listing> list(Admin admin, boolean open) {
        return Futures.await(admin.transactions().list()).map(transactions -> {
            Listing listing = new Listing("transactional_id", "state", "producer_id", "coordinator");
            transactions.stream()
                    .filter(each -> !open || each.isOpen())
                    .forEach(each ->
                            listing.row(each.transactionalId(), each.state(), each.producerId(), each.coordinator()));
            return listing;
        });
    }
}
