package io.moldau.broker.api.fetch;

import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.api.produce.ProduceHandler;
import io.moldau.broker.coordinator.txn.NoCoordinator;
import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.log.Messages;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ProduceResponse;
import io.moldau.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.security.Identity;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Producers and consumers that know only record formats 0 and 1; Kafka's classes write and read their bytes. */
class OldClientsTest {
    private final PartitionFixture broker = new PartitionFixture(2);
    private final ServedHandlers served = new ServedHandlers(
            broker.scheduler,
            broker.controllerLoop,
            Identity.ANONYMOUS,
            null,
            List.of(
                    new ProduceHandler(broker.partitions(), () -> MetadataImage.EMPTY, NoCoordinator.verifier()),
                    new FetchHandler(
                            broker.partitions(),
                            new FetchSessionCache(
                                    List.of(broker.controllerLoop),
                                    1,
                                    1 << 20,
                                    broker.scheduler.clock(),
                                    new SplittableRandom(1)),
                            () -> MetadataImage.EMPTY,
                            broker.leaderQuota,
                            BrokerConfig.of(Map.of()).network(),
                            broker.scheduler.background(),
                            broker.scheduler.background())));

    static Stream<Arguments> kinds() {
        return Stream.of(0, 1)
                .flatMap(
                        format -> Stream.of("none", "gzip", "snappy", "lz4").map(codec -> Arguments.of(format, codec)));
    }

    private PartitionProduceResponse produce(int version, byte[] records) {
        var request = ProduceRequest.builder()
                .acks((short) 1)
                .topicData(List.of(new TopicProduceData(
                        ZERO.topic(),
                        List.of(new PartitionProduceData(0, new MemoryRecords(Unpooled.wrappedBuffer(records)))))))
                .build();
        return served.ask(request, version, ProduceResponse.class)
                .response()
                .responses()
                .get(0)
                .partitionResponses()
                .get(0);
    }

    private ErrorCode refusal(int version, byte[] records) {
        ErrorCode error = ErrorCode.of(produce(version, records).errorCode());
        assertThat(broker.find(ZERO).log().endOffset()).isZero();
        return error;
    }

    private static FetchTopic topic(String name, long offset, int maxBytes, int... partitions) {
        return FetchTopic.builder()
                .topic(name)
                .partitions(IntStream.of(partitions)
                        .mapToObj(index -> FetchPartition.builder()
                                .partition(index)
                                .fetchOffset(offset)
                                .partitionMaxBytes(maxBytes)
                                .build())
                        .toList())
                .build();
    }

    private ServedHandlers.Answer<FetchResponse> ask(int version, FetchTopic... topics) {
        return served.ask(
                FetchRequest.builder()
                        .maxWaitMs(500)
                        .minBytes(1)
                        .topics(List.of(topics))
                        .build(),
                version,
                FetchResponse.class);
    }

    private PartitionData fetch(int version, long offset, int maxBytes) {
        return first(ask(version, topic(ZERO.topic(), offset, maxBytes, 0)));
    }

    private static PartitionData first(ServedHandlers.Answer<FetchResponse> answer) {
        return answer.response().responses().get(0).partitions().get(0);
    }

    private static ByteBuffer bytes(PartitionData data) {
        return ByteBuffer.wrap(ByteBufUtil.getBytes(((MemoryRecords) requireNonNull(data.records())).buffer()));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void aMessageSetIsStoredAsOneBatchInItsCodec(int format, String codec) {
        broker.lead(ZERO);

        produce(format * 2, Messages.of(format, codec, 0, "a=1"));
        long offset = produce(format * 2, Messages.of(format, codec, 0, "b", "=", "c=3"))
                .baseOffset();

        ByteBuffer stored = broker.contents(ZERO);
        assertThat(offset).isEqualTo(1);
        assertThat(Messages.kinds(stored)).containsExactly("2 " + codec, "2 " + codec);
        assertThat(Messages.read(stored)).containsExactly("0:a=1", "1:b", "2:=", "3:c=3");
        assertThat(Messages.timestamps(stored).get(3)).isEqualTo(format == 0 ? -1 : Messages.EPOCH_MS + 2);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void aConsumerGetsItsFormatInTheStoredCodec(int format, String codec) {
        broker.lead(ZERO);
        produce(3, Messages.of(2, codec, 0, "a=1", "b", "=3"));
        produce(3, Messages.of(2, codec, 0, "d=4"));

        ByteBuffer all = bytes(fetch(format * 2 + 1, 0, 1 << 20));

        assertThat(Messages.kinds(all)).containsOnly(format + " " + codec);
        assertThat(Messages.read(all)).containsExactly("0:a=1", "1:b", "2:=3", "3:d=4");
        assertThat(Messages.timestamps(all).get(2)).isEqualTo(format == 0 ? -1 : Messages.EPOCH_MS + 2);
        assertThat(Messages.read(bytes(fetch(format * 2, 1, 1)))).containsExactly("1:b", "2:=3");
    }

    @Test
    void lz4OfFormat0HasTheHeaderChecksumThatOldClientsExpect() {
        broker.lead(ZERO);
        produce(3, Messages.of(2, "lz4", 0, "a=1"));
        int frameAt = 26;

        byte[] ours = bytes(fetch(0, 0, 1 << 20)).array();

        assertThat(Arrays.copyOfRange(ours, frameAt, frameAt + 7))
                .isEqualTo(Arrays.copyOfRange(Messages.of(0, "lz4", 0, "a=1"), frameAt, frameAt + 7));
    }

    private static byte[] withNewChecksum(byte[] message) {
        var crc = new CRC32();
        crc.update(message, 16, message.length - 16);
        return ByteBuffer.wrap(message).putInt(12, (int) crc.getValue()).array();
    }

    @Test
    void badMessageSetsAreRefusedWhole() {
        broker.with("max.message.bytes", 200).with("cleanup.policy", "compact").lead(ZERO);
        byte[] good = Messages.of(1, "none", 0, "a=1");
        byte[] damaged = good.clone();
        damaged[good.length - 1]++;
        byte[] wrapper = Messages.of(1, "gzip", 0, "a=1");
        byte[] brokenWrapper = wrapper.clone();
        brokenWrapper[wrapper.length - 12]++;
        byte[] zstd = wrapper.clone();
        zstd[17] = 4;

        assertThat(refusal(2, Messages.join(good, damaged))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(refusal(2, Messages.join(good, Arrays.copyOf(good, 30)))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(refusal(2, withNewChecksum(brokenWrapper))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(refusal(2, withNewChecksum(zstd))).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(refusal(2, Messages.join(good, Messages.of(0, "none", 1, "a=1"))))
                .isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(refusal(2, Messages.join(wrapper, wrapper))).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(refusal(2, Messages.of(1, "gzip", 0, "a=1", "=no key"))).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(refusal(2, Messages.of(1, "none", 0, "a=" + "x".repeat(200))))
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(refusal(2, Messages.of(1, "none", 0, "a=" + "x".repeat(100), "b=" + "x".repeat(100))))
                .isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
        assertThat(refusal(3, good)).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(refusal(2, new byte[0])).isEqualTo(ErrorCode.NONE);
        assertThat(produce(2, Messages.of(1, "gzip", 0, "a=" + "x".repeat(2_000)))
                        .baseOffset())
                .isZero();
    }

    @Test
    void aConversionIsLimitedToASixthOfTheHeap() {
        broker.lead(ZERO);

        assertThat(refusal(2, Messages.of(1, "gzip", 0, "a=" + "x".repeat(11 << 20))))
                .isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(produce(2, Messages.of(1, "gzip", 0, "a=" + "x".repeat(10 << 20)))
                        .baseOffset())
                .isZero();
    }

    @Test
    void logAppendTimeReachesFormat1() {
        broker.with("message.timestamp.type", "LogAppendTime").lead(ZERO);

        long appendedMs = produce(2, Messages.of(1, "gzip", 0, "a=1", "b=2")).logAppendTimeMs();

        assertThat(appendedMs).isEqualTo(broker.scheduler.clock().wallMs());
        assertThat(Messages.timestamps(bytes(fetch(2, 0, 1 << 20)))).containsExactly(appendedMs, appendedMs);
    }

    @Test
    void zstdEndsAResponseAndFailsTheNext() {
        broker.lead(ZERO);
        produce(7, Messages.of(2, "none", 0, "a=1"));
        produce(7, Messages.of(2, "zstd", 0, "b=2"));

        assertThat(Messages.read(bytes(fetch(3, 0, 1 << 20)))).containsExactly("0:a=1");
        assertThat(fetch(3, 1, 1 << 20).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE.code());
    }

    @Test
    void aTopicInZstdNeedsVersion10() {
        broker.with("compression.type", "zstd").lead(ZERO);
        produce(2, Messages.of(1, "none", 0, "a=1"));

        assertThat(fetch(9, 0, 1 << 20).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE.code());
        assertThat(Messages.kinds(bytes(fetch(10, 0, 1 << 20)))).containsExactly("2 zstd");
    }

    @Test
    void aTopicMayRefuseToConvert() {
        broker.with("message.downconversion.enable", false).lead(ZERO);
        produce(2, Messages.of(1, "none", 0, "a=1"));

        assertThat(fetch(3, 0, 1 << 20).errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(Messages.read(bytes(fetch(4, 0, 1 << 20)))).containsExactly("0:a=1");
    }

    @Test
    void aConsumerWaitsBehindMarkersAndCompactedEndsAndThenPassesThem() {
        broker.lead(ZERO);
        ByteBuffer shortened;
        try (var filter = new BatchFilter(1 << 20)) {
            filter.open(KeyedBatches.of("a=1", "b=1"));
            filter.next();
            filter.keep();
            shortened = filter.write();
        }
        ByteBuffer marker = new ControlRecord(ControlRecord.Type.COMMIT, 0).toBatch(7, (short) 0, 1);
        new RecordBatch().wrap(marker, 0).setBaseOffset(2);
        broker.on(ZERO, shard -> {
            var log = shard.require(ZERO).log();
            log.appendAsFollower(shortened, 1);
            log.appendAsFollower(marker, 1);
            log.setHighWatermark(3);
            return true;
        });

        assertThat(Messages.read(bytes(fetch(2, 0, 1 << 20)))).containsExactly("0:a=1");
        var waiting = ask(2, topic(ZERO.topic(), 1, 1, 0));
        assertThat(waiting.isThere()).isFalse();
        broker.append(ZERO, KeyedBatches.of("c=1"), 1, 1_000);
        broker.scheduler.runReady();

        assertThat(Messages.read(bytes(first(waiting)))).containsExactly("3:c=1");
    }

    @Test
    void aResponseIsSmallAndEachPartitionGetsItsTurn() {
        String large = "a=" + "x".repeat(DownConversion.MAX_BYTES + 1_000);
        broker.with("max.message.bytes", 2 << 20);
        for (var partition : List.of(ZERO, ONE)) {
            broker.lead(partition);
            for (int i = 0; i < 3; i++) {
                broker.append(partition, KeyedBatches.of(large), 1, 1_000);
            }
        }

        List<Integer> withRecords = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            List<PartitionData> partitions = ask(0, topic(ZERO.topic(), 0, 50 << 20, 0, 1))
                    .response()
                    .responses()
                    .get(0)
                    .partitions();
            assertThat(partitions.stream()
                            .mapToInt(data -> requireNonNull(data.records()).sizeInBytes())
                            .sum())
                    .isBetween(DownConversion.MAX_BYTES, DownConversion.MAX_BYTES + 2_000);
            partitions.stream()
                    .filter(data -> requireNonNull(data.records()).sizeInBytes() > 0)
                    .forEach(data -> withRecords.add(data.partitionIndex()));
        }

        assertThat(withRecords).contains(0, 1);
    }

    @Test
    void aDamagedBatchGetsNoNewChecksum() {
        broker.lead(ZERO);
        produce(3, Messages.of(2, "none", 0, "a=1"));
        String path = ZERO + "/00000000000000000000.log";
        byte[] segment = broker.disk.bytes(path);
        segment[segment.length - 2]++;
        broker.disk.put(path, segment);
        broker.on(ZERO, shard -> {
            shard.require(ZERO).log().closeIdleFiles();
            return true;
        });

        assertThat(fetch(2, 0, 1 << 20).errorCode()).isEqualTo(ErrorCode.CORRUPT_MESSAGE.code());
    }

    @Test
    void aResponseHasTheOrderOfItsRequest() {
        FetchResponse response = ask(4, topic("a", 0, 1, 0), topic("b", 0, 1, 0), topic("a", 0, 1, 1))
                .response();

        assertThat(response.responses())
                .extracting(FetchableTopicResponse::topic)
                .containsExactly("a", "b", "a");
    }

    @Test
    void brokenCompressedRecordsAreRefusedOnRequest() {
        byte[] broken = Messages.of(2, "gzip", 0, "a=1");
        broken[broken.length - 12]++;
        new RecordBatch().wrap(ByteBuffer.wrap(broken), 0).renewCrc();
        broker.brokerKeys.put("moldau.log.verify.compressed", "true");
        broker.lead(ZERO);

        assertThat(refusal(7, broken)).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(produce(7, Messages.of(2, "gzip", 0, "a=1")).baseOffset()).isZero();
    }
}
