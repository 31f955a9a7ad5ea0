package io.moldau.producer;

import io.moldau.producer.Cluster.Assigned;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Ordered;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The participants of a producer's open transaction: partitions, and groups whose offsets it commits. On the
 * producer's loop.
 *
 * <p>Where every broker supports KIP-890, they join the transaction with the first records and offsets. Otherwise the
 * coordinator has to add them first.
 */
final class TransactionParticipants {

    private final TransactionCoordinator coordinator;
    private final RetryingRequests requests;
    private final BooleanSupplier isActive;
    private final Consumer<ProduceException> onError;
    private final Runnable onResponse;

    private final Set<TopicPartition> partitions = new HashSet<>();
    private final Set<String> groups = new HashSet<>();

    /** Partitions with records that wait until the coordinator knows of them. */
    private final Set<TopicPartition> newPartitions = new LinkedHashSet<>();

    /** Whether partitions and groups join without being added before. */
    private boolean addsImplicitly;

    private boolean announced; // to the coordinator, whose response may be lost

    /** Requests that add something to the transaction: none may arrive after its end. */
    private int additions;

    /** Grows with each transaction: a request of an earlier one is not repeated. */
    private long number;

    /**
     * @param isActive whether the transaction can still be committed
     * @param onError receives the error when the coordinator refuses a partition, a group or offsets
     * @param onResponse runs after each answer
     */
    TransactionParticipants(
            TransactionCoordinator coordinator,
            RetryingRequests requests,
            BooleanSupplier isActive,
            Consumer<ProduceException> onError,
            Runnable onResponse) {
        this.coordinator = coordinator;
        this.requests = requests;
        this.isActive = isActive;
        this.onError = onError;
        this.onResponse = onResponse;
    }

    /** Begins an empty transaction. */
    void begin() {
        number++;
        partitions.clear();
        newPartitions.clear();
        groups.clear();
        announced = false;
        addsImplicitly = coordinator.begin();
    }

    boolean isEmpty() {
        return partitions.isEmpty() && groups.isEmpty();
    }

    /** Whether the coordinator may know of the transaction, which then has to end there. */
    boolean isAnnounced() {
        return announced;
    }

    /** Whether all requests that add to the transaction have completed. */
    boolean isSettled() {
        return additions == 0;
    }

    /** Whether records may be sent to a partition; otherwise it is added, and {@code onResponse} runs after that. */
    boolean admit(Assigned id, TopicPartition partition) {
        if (addsImplicitly) {
            partitions.add(partition);
            announced = true;
        } else if (!partitions.contains(partition)) {
            newPartitions.add(partition);
            addPartitions(id);
            return false;
        }
        return true;
    }

    private void addPartitions(Assigned id) {
        if (additions > 0) {
            return;
        }
        Set<TopicPartition> adding = Ordered.copyOf(newPartitions);
        CompletableFuture<?> unused = add(done -> coordinator.addPartitions(id, adding, done), () -> {
            partitions.addAll(adding);
            newPartitions.removeAll(adding);
        });
    }

    /** Commits offsets of a group with the transaction. */
    CompletableFuture<Void> sendOffsets(Assigned id, ConsumerGroupMetadata group, Map<TopicPartition, Long> offsets) {
        String name = group.groupId();
        if (addsImplicitly) {
            groups.add(name);
        }
        CompletableFuture<Void> known = groups.contains(name)
                ? CompletableFuture.completedFuture(null)
                : add(done -> coordinator.addOffsets(id, name, done), () -> groups.add(name));
        return known.thenCompose(ready -> add(done -> coordinator.commitOffsets(id, group, offsets, done), () -> {}));
    }

    /** Adds something to the transaction; a refusal ends it. */
    private CompletableFuture<Void> add(Consumer<Consumer<ErrorCode>> request, Runnable onAdded) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        long transaction = number;
        additions++;
        announced = true;
        requests.send(request, () -> isActive.getAsBoolean() && number == transaction, error -> {
            additions--;
            if (error == ErrorCode.NONE) {
                onAdded.run();
                result.complete(null);
            } else {
                ProduceException refusal = ProduceException.refused("the transaction cannot go on", error);
                onError.accept(refusal);
                result.completeExceptionally(refusal);
            }
            onResponse.run();
        });
        return result;
    }
}
