package io.moldau.cli.txn;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.ProducerDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.admin.TransactionListing;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that is open in a partition, so that read_committed consumers wait for its end.
 *
 * @param owner the transaction that its coordinator will end; null if no coordinator knows one with this partition:
 *     then the partition waits forever (KIP-664)
 */
public record OpenTransaction(
        TopicPartition partition,
        ProducerDescription producer,
        @Nullable TransactionListing owner) {

    /** Whether no coordinator will end it. */
    public boolean isHanging() {
        return owner == null;
    }

    /**
     * The open transactions in these partitions, of the producers that are {@code wanted}.
     *
     * @throws Failure if a coordinator is missing: its transactions would look as if they were hanging
     */
    public static List<OpenTransaction> find(
            Admin admin, Collection<TopicPartition> partitions, Predicate<ProducerDescription> wanted) {
        List<OpenTransaction> open = withoutOwners(admin, partitions, wanted);
        if (open.isEmpty()) {
            return open;
        }
        Map<Long, TransactionListing> owners = owners(admin);
        List<OpenTransaction> found = open.stream()
                .map(each -> new OpenTransaction(
                        each.partition(),
                        each.producer(),
                        owner(
                                admin,
                                each.partition(),
                                owners.get(each.producer().producerId()))))
                .toList();
        // A transaction that has ended since the first request has no owner either, and its producer may have begun the
        // next.
        List<OpenTransaction> still = withoutOwners(
                admin, found.stream().map(OpenTransaction::partition).distinct().toList(), wanted);
        return found.stream()
                .filter(each -> !each.isHanging() || still.stream().anyMatch(each::isSame))
                .toList();
    }

    /**
     * Requires a leader for each partition: {@link #find} skips partitions without one.
     *
     * @throws Failure that names a partition without a leader
     */
    public static void checkLeaders(Admin admin, Collection<TopicPartition> partitions) {
        Set<TopicPartition> searched = Set.copyOf(partitions);
        Futures.await(admin.topics())
                .forEach(topic -> topic.partitions().stream()
                        .filter(each -> each.isOffline()
                                && searched.contains(new TopicPartition(topic.name(), each.partition())))
                        .findFirst()
                        .ifPresent(each -> {
                            throw new Failure(topic.name() + "-" + each.partition()
                                    + " has no leader, so it is unknown whether a transaction hangs there;"
                                    + " moldau cluster health says how to bring it back");
                        }));
    }

    /**
     * Ends the hanging transaction that begins at an offset of a partition.
     *
     * @throws Failure if there is none, or its coordinator will end it
     */
    public static OpenTransaction abort(Admin admin, TopicPartition partition, long startOffset) {
        OpenTransaction found =
                find(admin, List.of(partition), producer -> producer.startOffset() == startOffset).stream()
                        .findFirst()
                        .orElseThrow(() -> new Failure(
                                "no open transaction begins at offset " + startOffset + " of " + partition));
        if (found.owner != null) {
            throw new Failure("the transaction belongs to '" + found.owner.transactionalId() + "' and is "
                    + found.owner.state() + ": its coordinator ends it after its timeout at the latest");
        }
        Futures.await(admin.transactions().abort(partition, found.producer));
        return found;
    }

    private static List<OpenTransaction> withoutOwners(
            Admin admin, Collection<TopicPartition> partitions, Predicate<ProducerDescription> wanted) {
        List<OpenTransaction> open = new ArrayList<>();
        Futures.await(admin.transactions().producers(partitions))
                .forEach((partition, producers) -> producers.stream()
                        .filter(producer -> producer.isInTransaction() && wanted.test(producer))
                        .forEach(producer -> open.add(new OpenTransaction(partition, producer, null))));
        return open;
    }

    private boolean isSame(OpenTransaction other) {
        return partition.equals(other.partition)
                && producer.producerId() == other.producer.producerId()
                && producer.startOffset() == other.producer.startOffset();
    }

    /** The transactions that the coordinators will end, by producer id; fails unless every coordinator has answered. */
    private static Map<Long, TransactionListing> owners(Admin admin) {
        Map<Integer, List<Integer>> coordinators = coordinators(admin);
        Map<Long, TransactionListing> owners = Futures.await(
                        admin.transactions().list())
                .all()
                .stream()
                .filter(TransactionListing::isOpen)
                .collect(Collectors.toMap(TransactionListing::producerId, Function.identity(), (one, other) -> one));
        if (!coordinators.equals(coordinators(admin))) {
            throw new Failure("a transaction coordinator has just moved to another broker; try again");
        }
        return owners;
    }

    /** The leader and leader epoch of each partition of the coordinators' log. */
    private static Map<Integer, List<Integer>> coordinators(Admin admin) {
        Map<Integer, List<Integer>> leaders = new TreeMap<>();
        Futures.await(admin.topics()).stream()
                .filter(topic -> topic.name().equals(TransactionCoordinatorKind.TOPIC))
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> leaders.put(each.partition(), List.of(leader(each), each.leaderEpoch())));
        return leaders;
    }

    private static int leader(PartitionDescription partition) {
        if (partition.isOffline()) {
            throw new Failure(TransactionCoordinatorKind.TOPIC + "-" + partition.partition()
                    + " has no leader, so it is unknown which transactions its coordinator will still end;"
                    + " moldau cluster health says how to bring it back");
        }
        return partition.leader();
    }

    /** A coordinator ends the transaction only in the partitions that it knows of. */
    private static @Nullable TransactionListing owner(
            Admin admin, TopicPartition partition, @Nullable TransactionListing open) {
        return open != null
                        && Futures.await(admin.transactions().describe(open.transactionalId()))
                                .partitions()
                                .contains(partition)
                ? open
                : null;
    }
}
