package io.moldau.sim.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.config.ClientConfig;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.EndTxnRequest;
import io.moldau.protocol.message.EndTxnResponse;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.FindCoordinatorResponse;
import io.moldau.protocol.message.InitProducerIdRequest;
import io.moldau.protocol.message.InitProducerIdResponse;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.record.Codecs;
import io.moldau.protocol.record.Compression;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatchBuilder;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.sim.World;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A transactional producer of its own making: it writes a record to each partition of a topic in one transaction, ends
 * it, and begins the next. Some transactions are aborted. By chance it speaks transaction version 2 (KIP-890) or the
 * one before.
 *
 * <p>It follows the level as Kafka's Java producer does: when that falls, it sends the last batch of its transaction in the
 * older version. Now and then it forgets the features that it has heard, like a new process, to get version 2 again.
 */
public final class SimTransactions {

    /** Longer than all jumps of a run's clocks: as in Kafka, a transaction expires by the wall clock. */
    public static final int TRANSACTION_TIMEOUT_MS = 86_400_000;

    private static final String ID = "transactions";
    private static final byte TRANSACTION = 1;
    private static final int BATCHED_COORDINATORS = 4;
    private static final int LAST_VERSION_OF_PRODUCERS = 3;
    private static final int JOINING_PRODUCE_VERSION = 12;
    private static final int NEXT_EPOCH_END_VERSION = 5;
    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_PAUSE_MS = 60;
    private static final int FORGETS_EVERY = 5;
    private static final int NONE = -1;

    private final String topic;
    private final int partitions;
    private final SimLoop loop;
    private final RandomGenerator chance;
    private final Supplier<ClusterClient> clients;

    private ClusterClient client;
    private boolean prefersEpochs;
    private int coordinator = NONE;
    private long producerId = NONE;
    private short epoch;

    private int transaction;

    /** The sequence number of the transaction's record in each partition. */
    private int sequence;

    private boolean isOpen;

    /** Whether the transaction has its own epoch, and partitions join it with their records. */
    private boolean hasEpoch;

    /** How many partitions have its record. */
    private int written;

    /** Whether no transaction has had the epoch. */
    private boolean isEpochNew;

    /** Whether the last transaction was of version 2 throughout, so that the next one begins in it. */
    private boolean followsEpoch;

    private boolean isInitializing;
    private boolean isSwitching;
    private int switches;
    private boolean ending;
    private boolean isLast;

    public SimTransactions(World world, SimProcess process, String topic, int partitions) {
        this.topic = topic;
        this.partitions = partitions;
        this.loop = process.loop("transactions");
        this.chance = process.newChance();
        var transport = world.network().transport(process.name(), process, List.of(loop));
        this.clients = () -> new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "metadata.max.age.ms", "2000")),
                true,
                transport,
                loop,
                process.clock(),
                process.newChance());
        this.client = clients.get();
        this.prefersEpochs = chance.nextBoolean();
    }

    /** Begins. */
    public SimTransactions start() {
        loop.execute(() -> client.addTopics(List.of(topic)));
        later();
        return this;
    }

    /** Writes nothing more. */
    public void finish() {
        ending = true;
    }

    /** Ends the open transaction, and begins no other. */
    public void finishAfterThisOne() {
        isLast = true;
    }

    /** Whether it has stopped. */
    public boolean isDone() {
        return ending;
    }

    /** How many transactions are decided. The markers of the last may still be on their way. */
    public int count() {
        return transaction;
    }

    /** Uses version 2 wherever it may, whatever chance has chosen. */
    public SimTransactions preferringEpochs() {
        prefersEpochs = true;
        return this;
    }

    /** How many transactions have begun in version 2, and sent their last batch in the one before. */
    public int switches() {
        return switches;
    }

    /** The broker that coordinated last. */
    public int coordinator() {
        return coordinator;
    }

    /** The transaction that wrote a record. */
    public static int numberOf(ConsumerRecord<byte[], byte[]> record) {
        return Integer.parseInt(new String(Objects.requireNonNull(record.value()), UTF_8));
    }

    private void later() {
        Loop.Timer unused = loop.schedule(1 + chance.nextInt(MAX_PAUSE_MS), this::act);
    }

    private void act() {
        ending |= isLast && !isOpen;
        if (ending) {
            return;
        }
        if (coordinator == NONE) {
            client.sendToAny(call(
                            new FindCoordinatorRequest("", TRANSACTION, List.of(ID)),
                            FindCoordinatorResponse.class,
                            response -> response.coordinators().get(0).errorCode(),
                            response ->
                                    coordinator = response.coordinators().get(0).nodeId())
                    .withVersions(BATCHED_COORDINATORS, BATCHED_COORDINATORS));
        } else if (producerId == NONE || isInitializing) {
            initialize();
        } else if (!isOpen) {
            begin();
        } else if (written < partitions) {
            write();
        } else {
            client.send(
                    coordinator,
                    call(
                                    new EndTxnRequest(
                                            ID, producerId, epoch, CommittedTransactions.isCommitted(transaction)),
                                    EndTxnResponse.class,
                                    EndTxnResponse::errorCode,
                                    this::onEnded)
                            .withVersions(0, hasEpoch ? NEXT_EPOCH_END_VERSION : NEXT_EPOCH_END_VERSION - 1));
        }
    }

    /** Gets the first epoch or, for a change to version 2, the next one. */
    private void initialize() {
        boolean isRepeated = isInitializing;
        isInitializing = true;
        InitProducerIdRequest request = InitProducerIdRequest.builder()
                .transactionalId(ID)
                .transactionTimeoutMs(TRANSACTION_TIMEOUT_MS)
                .producerId(producerId)
                .producerEpoch(producerId == NONE ? NONE : epoch)
                .build();
        client.send(
                coordinator,
                call(
                        request,
                        InitProducerIdResponse.class,
                        response -> isRepeated && isFenced(response) ? ErrorCode.NONE.code() : response.errorCode(),
                        response -> {
                            if (isFenced(response)) {
                                // The first answer got lost, and only the coordinator that gave it knew the epoch
                                // before.
                                epoch++;
                                return;
                            }
                            producerId = response.producerId();
                            epoch = response.producerEpoch();
                            sequence = 0;
                            isEpochNew = true;
                            isInitializing = false;
                        }));
    }

    private static boolean isFenced(InitProducerIdResponse response) {
        return response.errorCode() == ErrorCode.PRODUCER_FENCED.code();
    }

    private void begin() {
        hasEpoch = followsEpoch || (prefersEpochs && client.features().hasEpochPerTransaction());
        if (hasEpoch && !isEpochNew) {
            initialize();
        } else if (hasEpoch) {
            isOpen = true;
            later();
        } else {
            client.send(
                    coordinator,
                    call(
                                    partitions(),
                                    AddPartitionsToTxnResponse.class,
                                    SimTransactions::error,
                                    response -> isOpen = true)
                            .withVersions(LAST_VERSION_OF_PRODUCERS, LAST_VERSION_OF_PRODUCERS));
        }
    }

    private void onEnded(EndTxnResponse response) {
        transaction++;
        isOpen = false;
        written = 0;
        isEpochNew = hasEpoch;
        followsEpoch = hasEpoch && !isSwitching;
        switches += isSwitching ? 1 : 0;
        isSwitching = false;
        if (hasEpoch) {
            producerId = response.producerId();
            epoch = response.producerEpoch();
            sequence = 0;
        } else {
            sequence++;
            if (prefersEpochs && transaction % FORGETS_EVERY == 0) {
                ClusterClient before = client;
                loop.execute(before::close);
                client = clients.get();
                client.addTopics(List.of(topic));
                coordinator = NONE;
            }
        }
    }

    private void write() {
        ClusterMetadata.Broker leader = client.metadata().leader(new TopicPartition(topic, written));
        if (leader == null) {
            client.refreshMetadata();
            later();
        } else {
            isSwitching |= followsEpoch
                    && written == partitions - 1
                    && !client.features().hasEpochPerTransaction();
            client.send(
                    leader.id(),
                    call(produce(written), ProduceResponse.class, SimTransactions::error, response -> written++)
                            .withVersions(
                                    0,
                                    hasEpoch && !isSwitching ? JOINING_PRODUCE_VERSION : JOINING_PRODUCE_VERSION - 1));
        }
    }

    private AddPartitionsToTxnRequest partitions() {
        return AddPartitionsToTxnRequest.builder()
                .v3AndBelowTransactionalId(ID)
                .v3AndBelowProducerId(producerId)
                .v3AndBelowProducerEpoch(epoch)
                .v3AndBelowTopics(List.of(new AddPartitionsToTxnTopic(
                        topic, IntStream.range(0, partitions).boxed().toList())))
                .build();
    }

    private ProduceRequest produce(int partition) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 128, Integer.MAX_VALUE);
        builder.tryAppend(0, null, ByteBuffer.wrap(Integer.toString(transaction).getBytes(UTF_8)), List.of());
        ByteBuffer batch;
        try (Codecs codecs = new Codecs()) {
            batch = builder.build(codecs, producerId, epoch, sequence);
        }
        new RecordBatch().wrap(batch, 0).setTransactional(false);
        return ProduceRequest.builder()
                .transactionalId(ID)
                .acks((short) -1)
                .timeoutMs(TIMEOUT_MS)
                .topicData(List.of(new TopicProduceData(
                        topic,
                        List.of(new PartitionProduceData(
                                partition, new MemoryRecords(Unpooled.wrappedBuffer(batch)))))))
                .build();
    }

    private static short error(ProduceResponse response) {
        return response.responses().get(0).partitionResponses().get(0).errorCode();
    }

    private static short error(AddPartitionsToTxnResponse response) {
        return response.resultsByTopicV3AndBelow()
                .get(0)
                .resultsByPartition()
                .get(0)
                .partitionErrorCode();
    }

    /** A call that is made again until it succeeds; after a failure the coordinator is looked for again. */
    private <R extends ApiMessage> Call<R> call(
            ApiMessage request, Class<R> type, Function<R, Short> errorOf, Consumer<R> done) {
        return Call.of(request, type, TIMEOUT_MS + 1_000, new RpcCallback<>() {
            @Override
            public void onResponse(R response, int version) {
                switch (ErrorCode.of(errorOf.apply(response))) {
                    case NONE, DUPLICATE_SEQUENCE_NUMBER -> done.accept(response);
                    case INVALID_TXN_STATE,
                            TRANSACTION_ABORTABLE,
                            INVALID_PRODUCER_EPOCH,
                            PRODUCER_FENCED,
                            INVALID_PRODUCER_ID_MAPPING ->
                        throw new AssertionError("transaction " + transaction + ": " + response);
                    default -> lookAgain();
                }
                later();
            }

            @Override
            public void onFailure(RpcFailure failure) {
                lookAgain();
                later();
            }
        });
    }

    private void lookAgain() {
        client.refreshMetadata();
        coordinator = NONE;
    }
}
