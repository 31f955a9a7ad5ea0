package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.admin.ProducerDescription;
import io.moldau.admin.TransactionDescription;
import io.moldau.admin.TransactionListing;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.txn.OpenTransaction;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.PartitionChoice;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kafka-transactions}. */
@Command(
        description = {
            "Lists and describes transactions, and finds and aborts hanging ones, with the options of Kafka's tool.",
            "Does not abort a transaction that its coordinator still knows."
        })
public final class KafkaTransactions extends KafkaCommand {

    @Parameters(paramLabel = "<action>", description = "list, describe, describe-producers, find-hanging or abort")
    private String action = "";

    @Option(names = "--transactional-id", paramLabel = "<id>", description = "With describe: the transactional.id")
    private @Nullable String transactionalId;

    @Option(
            names = "--duration-filter",
            paramLabel = "<ms>",
            description = "With list: only transactions that have been open for longer")
    private long durationMs = -1;

    @Option(names = "--topic", paramLabel = "<topic>", description = "The topic")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "<n>", description = "The partition")
    private @Nullable Integer partition;

    @Option(names = "--broker-id", paramLabel = "<id>", description = "Only replicas of this broker")
    private @Nullable Integer broker;

    @Option(
            names = "--max-transaction-timeout",
            paramLabel = "<minutes>",
            description = "With find-hanging: the minimum age of the last record (default: 15)")
    private int timeoutMinutes = 15;

    @Option(names = "--start-offset", paramLabel = "<offset>", description = "With abort: where it begins")
    private @Nullable Long startOffset;

    @Option(
            names = "--producer-id",
            paramLabel = "<id>",
            description = "With abort: its producer, instead of the offset")
    private @Nullable Long producerId;

    @SuppressWarnings("UnusedVariable") // the broker knows it
    @Option(names = "--producer-epoch", paramLabel = "<epoch>", description = "Accepted, and looked up")
    private int producerEpoch;

    @SuppressWarnings("UnusedVariable") // the broker knows it
    @Option(names = "--coordinator-epoch", paramLabel = "<epoch>", description = "Accepted, and looked up")
    private int coordinatorEpoch;

    private final InstantSource clock;

    /** A command that writes to {@code console}; the age of a transaction is relative to the time of {@code clock}. */
    public KafkaTransactions(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    int run(Admin admin, Console console) {
        switch (action) {
            case "list" -> list(admin, console);
            case "describe" -> describe(admin).print(console.out());
            case "describe-producers" -> producers(admin).print(console.out());
            case "find-hanging" -> hanging(admin, console);
            case "abort" -> abort(admin);
            default ->
                throw new Failure(action + " is not one of list, describe, describe-producers, find-hanging and abort");
        }
        return 0;
    }

    private void list(Admin admin, Console console) {
        Columns columns = Columns.tabbed("TransactionalId", "Coordinator", "ProducerId", "TransactionState");
        PartialResult<List<TransactionListing>> found =
                Futures.await(admin.transactions().list());
        for (TransactionListing each : found.found()) {
            if (durationMs < 0 || isOpenFor(admin, each)) {
                columns.row(each.transactionalId(), each.coordinator(), each.producerId(), each.state());
            }
        }
        columns.print(console.out());
        found.checkComplete();
    }

    private boolean isOpenFor(Admin admin, TransactionListing listing) {
        return listing.isOpen()
                && clock.millis()
                                - Futures.await(admin.transactions().describe(listing.transactionalId()))
                                        .startMs()
                        > durationMs;
    }

    private Columns describe(Admin admin) {
        String id = required(transactionalId, "--transactional-id");
        TransactionDescription found = Futures.await(admin.transactions().describe(id));
        boolean hasBegun = found.startMs() >= 0;
        Columns columns = Columns.tabbed(
                "CoordinatorId",
                "TransactionalId",
                "ProducerId",
                "ProducerEpoch",
                "TransactionState",
                "TransactionTimeoutMs",
                "CurrentTransactionStartTimeMs",
                "TransactionDurationMs",
                "TopicPartitions");
        columns.row(
                found.listing().coordinator(),
                id,
                found.listing().producerId(),
                found.producerEpoch(),
                found.listing().state(),
                found.timeoutMs(),
                hasBegun ? found.startMs() : "None",
                hasBegun ? clock.millis() - found.startMs() : "None",
                found.partitions().stream().map(TopicPartition::toString).collect(Collectors.joining(",")));
        return columns;
    }

    private Columns producers(Admin admin) {
        List<TopicPartition> wanted = List.of(partition());
        List<ProducerDescription> found = Futures.await(
                        broker == null
                                ? admin.transactions().producers(wanted)
                                : admin.transactions().producers(broker, wanted))
                .get(wanted.get(0));
        if (found == null) {
            throw new Failure(wanted.get(0) + " does not exist or has no leader");
        }
        Columns columns = Columns.tabbed(
                "ProducerId",
                "ProducerEpoch",
                "LatestCoordinatorEpoch",
                "LastSequence",
                "LastTimestamp",
                "CurrentTransactionStartOffset");
        found.forEach(each -> columns.row(
                each.producerId(),
                each.producerEpoch(),
                each.coordinatorEpoch(),
                each.lastSequence(),
                each.lastTimestampMs(),
                each.isInTransaction() ? each.startOffset() : "None"));
        return columns;
    }

    private void hanging(Admin admin, Console console) {
        if (topic == null && (broker == null || partition != null)) {
            throw new Failure("find-hanging needs --topic, with or without --partition, or --broker-id");
        }
        List<TopicPartition> chosen = topic == null
                ? List.of()
                : new PartitionChoice(topic, partition == null ? List.of() : List.of(partition)).find(admin);
        List<TopicPartition> searched = Futures.await(admin.topics()).stream()
                .filter(each -> topic != null || !each.internal())
                .flatMap(each -> each.partitions().stream()
                        .filter(one -> broker == null || one.replicas().contains(broker))
                        .map(one -> new TopicPartition(each.name(), one.partition())))
                .filter(each -> topic == null || chosen.contains(each))
                .toList();
        long nowMs = clock.millis();
        long latestMs = nowMs - TimeUnit.MINUTES.toMillis(timeoutMinutes);
        Columns columns = Columns.tabbed(
                "Topic",
                "Partition",
                "ProducerId",
                "ProducerEpoch",
                "CoordinatorEpoch",
                "StartOffset",
                "LastTimestamp",
                "Duration(min)");
        OpenTransaction.find(admin, searched, producer -> producer.lastTimestampMs() < latestMs).stream()
                .filter(OpenTransaction::isHanging)
                .forEach(each -> columns.row(
                        each.partition().topic(),
                        each.partition().partition(),
                        each.producer().producerId(),
                        each.producer().producerEpoch(),
                        each.producer().coordinatorEpoch(),
                        each.producer().startOffset(),
                        each.producer().lastTimestampMs(),
                        TimeUnit.MILLISECONDS.toMinutes(nowMs - each.producer().lastTimestampMs())));
        columns.print(console.out());
        OpenTransaction.checkLeaders(admin, searched);
    }

    private void abort(Admin admin) {
        TopicPartition where = partition();
        if (startOffset == null) {
            long id = required(producerId, "--start-offset");
            startOffset =
                    Futures.await(admin.transactions().producers(List.of(where)))
                            .getOrDefault(where, List.of())
                            .stream()
                            .filter(producer -> producer.producerId() == id && producer.isInTransaction())
                            .map(ProducerDescription::startOffset)
                            .findFirst()
                            .orElseThrow(() -> new Failure("producer " + id + " has no open transaction in " + where));
        }
        OpenTransaction.abort(admin, where, startOffset);
    }

    private TopicPartition partition() {
        return new TopicPartition(required(topic, "--topic"), required(partition, "--partition"));
    }
}
