package io.moldau.broker.tier.read;

import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.fetch.FetchHandler;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.Messages;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.TierShard;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.upload.UploadDuties;
import io.moldau.broker.tier.upload.UploadMeter;
import io.moldau.broker.tier.upload.UploadTurns;
import io.moldau.config.BrokerConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Identity;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;

/** A broker that uploads the partitions of one topic, drops their sealed segments, and answers clients. */
@NullUnmarked
final class ReadingBroker {
    static final String TOPIC = "topic";
    static final int WAIT_MS = 500;

    /** The index of a remote segment has an entry for every fourth batch of this size, and a chunk that many. */
    static final int BATCH_BYTES = 20_000;

    final Timeline timeline = new Timeline();
    final SimObjectStore bucket = new SimObjectStore(timeline);
    final PartitionFixture partitions = new PartitionFixture(timeline, 1, 2, null);
    final Map<String, String> keys =
            new HashMap<>(Map.of("remote.log.manager.task.interval.ms", "1000", ChunkCache.CHUNK, "65536"));
    RemoteReaders readers;
    private ServedHandlers served;
    private int epoch;

    ReadingBroker() {
        partitions.with(TopicTiering.ENABLE, true).with("retention.ms", -1).with("local.retention.bytes", 0);
    }

    static TopicPartition id(int partition) {
        return new TopicPartition(TOPIC, partition);
    }

    /** Leads so many partitions. */
    ReadingBroker start(int count) {
        var ports = new TierPorts(
                1,
                "cluster",
                bucket.in(timeline.process()),
                () -> RemoteConfig.of(BrokerConfig.of(keys).settings()),
                () -> true,
                () -> MetadataImage.EMPTY,
                timeline.background(),
                timeline.clock(),
                new SplittableRandom(1),
                new Jobs(1, partitions.controllerLoop, timeline.clock()),
                new Alarms(),
                SoleWriter.UNRIVALLED);
        readers = new RemoteReaders(ports, timeline.background(), ReadMeter.NONE, 2);
        var duties = new UploadDuties(
                new UploadTurns(partitions.controllerLoop, ports.clock(), ports.config()),
                UploadMeter.NONE,
                replica -> CompletableFuture.completedFuture(true));
        Map<Loop, TierShard> shards = new HashMap<>();
        for (Loop loop : List.of(partitions.loopOf(id(0)), partitions.loopOf(id(1)))) {
            var readerOf = readers.on(loop);
            shards.put(loop, new TierShard(ports, loop, replica -> {
                replica.readWith(() -> readerOf.apply(replica.log(), replica.objects()));
                return duties.of(replica);
            }));
        }
        partitions.observer =
                partition -> shards.get(partitions.loopOf(partition.id())).onRole(partition);
        return serve(count);
    }

    /** Stops cleanly, and starts with empty caches. */
    void restart(int count, boolean withBucket) {
        partitions.restart();
        partitions.observer = RoleObserver.NONE;
        epoch++;
        if (withBucket) {
            start(count);
        } else {
            serve(count);
        }
    }

    private ReadingBroker serve(int count) {
        IntStream.range(0, count).forEach(partition -> assign(partition, 1, List.of(1)));
        served = new ServedHandlers(
                timeline,
                partitions.controllerLoop,
                Identity.ANONYMOUS,
                null,
                List.of(
                        new ListOffsetsHandler(partitions.partitions(), timeline.background()),
                        new FetchHandler(
                                partitions.partitions(),
                                new FetchSessionCache(
                                        List.of(partitions.controllerLoop),
                                        1,
                                        1 << 20,
                                        timeline.clock(),
                                        new SplittableRandom(1)),
                                () -> MetadataImage.EMPTY,
                                partitions.leaderQuota,
                                BrokerConfig.of(Map.of()).network(),
                                timeline.background(),
                                timeline.background())));
        return this;
    }

    /** Gives partition 0 a leader in the next epoch. */
    void elect(int leader, List<Integer> isr) {
        epoch++;
        assign(0, leader, isr);
    }

    private void assign(int partition, int leader, List<Integer> isr) {
        assertThat(partitions.follow(id(partition), TOPIC_ID, epoch, leader, isr, List.of(1, 9)))
                .isEqualTo(ErrorCode.NONE);
    }

    Log log(int partition) {
        return partitions.find(id(partition)).log();
    }

    void run(int partition, Consumer<Log> action) {
        partitions.on(id(partition), shard -> {
            action.accept(shard.require(id(partition)).log());
            return true;
        });
        timeline.runReady();
    }

    void append(int partition, RecordBatch batch) {
        run(partition, log -> {
            if (batch.isControl()) {
                log.appendAsCoordinator(batch, epoch, timeline.clock().wallMs());
            } else {
                log.appendAsLeader(batch, epoch, timeline.clock().wallMs());
            }
            log.setHighWatermark(log.endOffset());
        });
    }

    void roll(int partition) {
        run(partition, log -> log.integrity().seal(log.config().segments()));
        timeline.advance(50);
    }

    /** Adds sealed segments of large batches with one record, whose timestamp is 1000 plus ten times its offset. */
    void segments(int partition, int... batches) {
        for (int count : batches) {
            for (int i = 0; i < count; i++) {
                append(
                        partition,
                        Batches.ofSize(BATCH_BYTES, 1_000 + 10 * log(partition).endOffset()));
            }
            roll(partition);
        }
    }

    /** Waits until only the bucket has the records of so many partitions. */
    void tier(int count) {
        timeline.advanceUntil(
                () -> IntStream.range(0, count)
                        .mapToObj(this::log)
                        .allMatch(log -> log.localStartOffset() == log.endOffset()),
                600_000);
        timeline.advance(2_000);
        bucket.forgetRequests();
    }

    /** The keys of partition 0 with a suffix, in the order of their offsets. */
    List<String> objects(String suffix) {
        return bucket.keys(Bucket.directoryOf(TOPIC, TOPIC_ID) + "0/").stream()
                .filter(key -> key.endsWith(suffix))
                .sorted()
                .toList();
    }

    List<String> chunkFiles() {
        return partitions.disk.paths().stream()
                .filter(path -> path.contains(".chunk"))
                .toList();
    }

    /** A fetch of the first partitions, from one offset each. */
    static FetchRequest.Builder fetch(int partitionMaxBytes, long... offsets) {
        return FetchRequest.builder()
                .maxWaitMs(WAIT_MS)
                .minBytes(1)
                .topics(List.of(FetchTopic.builder()
                        .topic(TOPIC)
                        .partitions(IntStream.range(0, offsets.length)
                                .mapToObj(index -> FetchPartition.builder()
                                        .partition(index)
                                        .fetchOffset(offsets[index])
                                        .partitionMaxBytes(partitionMaxBytes)
                                        .build())
                                .toList())
                        .build()));
    }

    <R extends ApiMessage> R await(ApiMessage request, int version, Class<R> type) {
        ServedHandlers.Answer<R> answer = served.ask(request, version, type);
        timeline.advanceUntil(answer::isThere, 60_000);
        return answer.response();
    }

    List<PartitionData> await(FetchRequest.Builder request, int version) {
        return await(request.build(), version, FetchResponse.class).responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .sorted(Comparator.comparingInt(PartitionData::partitionIndex))
                .toList();
    }

    List<PartitionData> await(FetchRequest.Builder request) {
        return await(request, 12);
    }

    /** Fetches partition 0 once. */
    PartitionData read(long offset) {
        return await(fetch(1 << 20, offset)).get(0);
    }

    static ByteBuffer bytes(PartitionData data) {
        return ByteBuffer.wrap(ByteBufUtil.getBytes(((MemoryRecords) data.records()).buffer()));
    }

    static List<Long> offsets(PartitionData data) {
        return Messages.read(bytes(data)).stream()
                .map(record -> Long.valueOf(record.substring(0, record.indexOf(':'))))
                .toList();
    }

    /** Reads the first partitions from these offsets to their ends, and asserts that no record is missing or twice there. */
    void consume(int partitionMaxBytes, long... from) {
        long[] next = from.clone();
        for (int fetches = 0; IntStream.range(0, next.length).anyMatch(i -> next[i] < log(i).endOffset()); fetches++) {
            assertThat(fetches).isLessThan(2_000);
            for (PartitionData data : await(fetch(partitionMaxBytes, next))) {
                assertThat(ErrorCode.of(data.errorCode())).isEqualTo(ErrorCode.NONE);
                for (long offset : offsets(data)) {
                    assertThat(offset).isEqualTo(next[data.partitionIndex()]++);
                }
            }
        }
    }
}
