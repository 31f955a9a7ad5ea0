package io.moldau.report;

import io.moldau.admin.PartialResult;
import io.moldau.admin.ProducerDescription;
import io.moldau.admin.TransactionAdmin;
import io.moldau.admin.TransactionDescription;
import io.moldau.admin.TransactionListing;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Transactions in memory. */
public final class FakeTransactions implements TransactionAdmin {

    public final Map<String, TransactionDescription> transactions = new TreeMap<>();
    public final Map<TopicPartition, List<ProducerDescription>> producers = new TreeMap<>();
    public final List<String> aborted = new ArrayList<>();

    /** Happens in the cluster when the transactions are listed. */
    public Runnable onList = () -> {};

    @Override
    public CompletableFuture<PartialResult<List<TransactionListing>>> list() {
        onList.run();
        return CompletableFuture.completedFuture(PartialResult.complete(transactions.values().stream()
                .map(TransactionDescription::listing)
                .toList()));
    }

    @Override
    public CompletableFuture<TransactionDescription> describe(String transactionalId) {
        TransactionDescription found = transactions.get(transactionalId);
        return found == null
                ? CompletableFuture.failedFuture(new ApiException(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND))
                : CompletableFuture.completedFuture(found);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(
            Collection<TopicPartition> partitions) {
        Map<TopicPartition, List<ProducerDescription>> found = new TreeMap<>(producers);
        found.keySet().retainAll(partitions);
        return CompletableFuture.completedFuture(found);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(
            int broker, Collection<TopicPartition> partitions) {
        return producers(partitions);
    }

    @Override
    public CompletableFuture<Void> abort(TopicPartition partition, ProducerDescription producer) {
        aborted.add(producer.producerId() + " in " + partition);
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }
}
