package io.moldau.broker.share.letters;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.share.DeadLetters.Letter;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ShareSettings;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.WriteDeadLettersRequest;
import io.moldau.protocol.message.WriteDeadLettersResponse;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

@NullUnmarked
class LetterWriterTest {
    private static final String TOPIC_KEY = "errors.deadletterqueue.topic.name";
    private static final String COPY_KEY = "errors.deadletterqueue.copy.record.enable";
    private static final TopicPartition TARGET = new TopicPartition("dlq.work", 0);

    private final PartitionFixture broker = new PartitionFixture(2);
    private final Timeline time = broker.scheduler;
    private final Partition source = broker.lead(ONE);
    private final Alarms alarms = new Alarms();
    private final Map<String, String> groupKeys = new HashMap<>(Map.of(TOPIC_KEY, TARGET.topic(), COPY_KEY, "true"));
    private final Map<String, String> topicKeys = new HashMap<>(Map.of(LetterTopics.ENABLE, "true"));
    private final Map<String, String> brokerKeys = new HashMap<>();
    private final List<Map<String, String>> created = new ArrayList<>();
    private final List<Boolean> results = new ArrayList<>();
    private final LetterTopics topics = new LetterTopics(
            () -> BrokerConfig.of(brokerKeys).settings(),
            topic -> TopicConfig.of(topicKeys, BrokerConfig.of(brokerKeys)),
            this::image,
            (topic, settings) -> created.add(settings),
            broker.partitions());
    private final LetterWriter writer = new LetterWriter(
            broker.loopOf(ONE),
            new LetterPorts(
                    group -> ShareSettings.of(groupKeys),
                    topics,
                    new LetterAlarm(broker.controllerLoop, alarms),
                    time.clock(),
                    time.background(),
                    new Background() {
                        @Override
                        public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<T, Throwable> done) {
                            time.background()
                                    .run(
                                            work,
                                            replyTo,
                                            (copied, failure) ->
                                                    replyTo.schedule(copyMs, () -> done.accept(copied, failure)));
                        }
                    }),
            this::send);

    private boolean exists = true;
    private long copyMs;
    private int requests;
    private int lostRequest = -1;

    private MetadataImage image() {
        var partition = new PartitionMetadata(0, BROKER, 0, List.of(BROKER), List.of(BROKER), List.of());
        var topic = new TopicMetadata(TARGET.topic(), TOPIC_ID, IntTreePMap.singleton(0, partition));
        return new MetadataImage(
                BROKER,
                IntTreePMap.empty(),
                exists ? HashTreePMap.singleton(topic.name(), topic) : HashTreePMap.empty(),
                HashTreePMap.empty(),
                true);
    }

    private void send(int leader, WriteDeadLettersRequest request, Consumer<WriteDeadLettersResponse> done) {
        assertThat(leader).isEqualTo(BROKER);
        if (++requests == lostRequest) {
            done.accept(new WriteDeadLettersResponse(ErrorCode.NETWORK_EXCEPTION.code(), null));
        } else {
            topics.append(request, response -> broker.loopOf(ONE).execute(() -> done.accept(response)));
        }
    }

    @Test
    void aLetterWithoutACopyHasKafkasHeadersAndNothingElse() {
        groupKeys.remove(COPY_KEY);
        broker.lead(TARGET);
        produce("a=1", "b=2", "c=3");

        write(new Letter(0, 0, 1, true), new Letter(2, 2, 5, false));

        assertThat(results).containsExactly(true);
        assertThat(texts()).containsExactly("0 null=null", "2 null=null");
        assertThat(headers(letters().get(0)))
                .containsEntry("__dlq.errors.message", "Offset rejected by client.")
                .containsEntry("__dlq.errors.delivery.count", "1");
        assertThat(headers(letters().get(1)))
                .isEqualTo(Map.of(
                        "__dlq.errors.topic", "topic",
                        "__dlq.errors.partition", "1",
                        "__dlq.errors.offset", "2",
                        "__dlq.errors.group", "g",
                        "__dlq.errors.delivery.count", "5",
                        "__dlq.errors.message", "Offset delivery count exceeded the threshold."));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void copiesKeyAndValueOfEachCodecAlsoWhenTheyAreCold(CompressionType codec) {
        broker.lead(TARGET);
        broker.append(ONE, KeyedBatches.of(codec, 1, "a=1", "b=2", "c"), 1, 0);
        broker.append(ONE, KeyedBatches.of(codec, 1, "d=4", "e=5", "f=6"), 1, 0);
        time.advance(120_000);

        write(new Letter(1, 3, 1, true), new Letter(5, 5, 1, true));

        assertThat(texts()).containsExactly("1 b=2", "2 c=null", "3 d=4", "5 f=6");
        assertThat(requests).isOne();
    }

    @Test
    void aLetterThatIsTooLargeArrivesWithoutItsCopy() {
        topicKeys.put("max.message.bytes", "1000");
        broker.with("max.message.bytes", 1000).lead(TARGET);
        produce("a=1", "b=" + "x".repeat(900), "c=3");

        write(new Letter(0, 2, 1, true));

        assertThat(texts()).containsExactly("0 a=1", "1 the record is too large", "2 c=3");
    }

    @Test
    void aBatchThatTheTargetRefusesAsTooLargeShrinks() {
        broker.with("max.message.bytes", 1000).lead(TARGET);
        produce("a=1", "b=" + "x".repeat(900), "c=3");

        write(new Letter(0, 2, 1, true));
        time.advance(LetterWriter.ALARM_AFTER_MS);

        assertThat(texts()).containsExactly("0 a=1", "1 the record is too large", "2 c=3");
    }

    @Test
    void aLetterWhoseRecordIsGoneArrivesWithoutItsCopy() {
        broker.lead(TARGET);
        produce("a=1", "b=2", "c=3");
        broker.on(ONE, shard -> {
            source.deleteRecordsBefore(2, 1_000, (error, offset) -> {});
            return true;
        });

        write(new Letter(1, 3, 1, true));

        assertThat(texts()).containsExactly("1 the record is gone", "2 c=3", "3 the record is gone");
    }

    @Test
    void tellsGapsFromDamage() {
        RecordBatch damaged = KeyedBatches.of("a=1");
        damaged.buffer().put(damaged.position() + damaged.sizeInBytes() - 2, (byte) '9');
        RecordBatch later = KeyedBatches.of("c=3");
        later.setBaseOffset(2);
        ByteBuffer both = ByteBuffer.allocate(damaged.sizeInBytes() + later.sizeInBytes())
                .put(PartitionFixture.bytes(damaged))
                .put(PartitionFixture.bytes(later));
        var batch = new LetterBatch("g", ONE, List.of(new Letter(0, 3, 1, true)), 10_000, 1);

        batch.addCopies(both.flip(), 10_000);

        assertThat(batch.rest()).containsExactly(new Letter(3, 3, 1, true));
        assertThat(records(ByteBuffer.wrap(batch.build())).stream().map(LetterWriterTest::text))
                .containsExactly("0 the record is unreadable", "1 the record is gone", "2 c=3");
    }

    @Test
    void manyLettersTakeSeveralBatchesAndAFailureRepeatsNoEarlierOne() {
        groupKeys.remove(COPY_KEY);
        broker.lead(TARGET);
        lostRequest = 2;

        write(new Letter(0, 2_999, 1, true));
        time.advance(1_000);

        assertThat(results).containsExactly(true);
        assertThat(requests).isEqualTo(4);
        assertThat(texts())
                .isEqualTo(LongStream.range(0, 3_000)
                        .mapToObj(offset -> offset + " null=null")
                        .toList());
        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void waitsForEveryInSyncReplica() {
        broker.follow(TARGET, TOPIC_ID, 0, BROKER, List.of(BROKER, 2), List.of(BROKER, 2));
        produce("a=1");

        write(new Letter(0, 0, 1, true));
        assertThat(results).isEmpty();
        broker.fetchAs(2, TARGET, 1, 0).slice().close();
        time.runReady();

        assertThat(results).containsExactly(true);
    }

    @ParameterizedTest
    @CsvSource({
        "errors.deadletterqueue.group.enable, false, lacks errors.deadletterqueue.group.enable=true",
        "cleanup.policy, compact, is compacted",
        "errors.deadletterqueue.topic.name.prefix, dead., errors.deadletterqueue.topic.name.prefix=dead."
    })
    void aTopicThatTakesNoLettersRaisesAnAlarmUntilItDoes(String key, String value, String cause) {
        broker.lead(TARGET);
        produce("a=1");
        Map<String, String> keys = key.equals(LetterTopics.PREFIX) ? brokerKeys : topicKeys;
        keys.put(key, value);

        write(new Letter(0, 0, 1, true));
        assertThat(alarms.raised()).isEmpty();
        time.advance(LetterWriter.ALARM_AFTER_MS + 1_000);
        assertThat(alarms.raised())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.problem()).contains("group g from topic-1 to dlq.work", cause));
        List<WriteDeadLettersResponse> direct = new ArrayList<>();
        topics.append(new WriteDeadLettersRequest(TARGET.topic(), 0, 1_000, new byte[0]), direct::add);
        time.runReady();
        assertThat(direct.get(0).errorMessage())
                .as("the target's leader checks too")
                .contains(cause);

        keys.remove(key);
        topicKeys.put(LetterTopics.ENABLE, "true");
        time.advance(1_000);
        assertThat(results).containsExactly(true);
        assertThat(texts()).containsExactly("0 a=1");
        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void aLetterNeverGoesToTheTopicOfItsRecord() {
        Partition same = broker.lead(TARGET);
        broker.append(TARGET, KeyedBatches.of("a=1"), 1, 0);

        broker.loopOf(TARGET).execute(() -> writer.write("g", same, List.of(new Letter(0, 0, 1, true)), results::add));
        time.advance(LetterWriter.ALARM_AFTER_MS + 1_000);

        assertThat(letters()).hasSize(1);
        assertThat(results).isEmpty();
        assertThat(alarms.raised().get(0).problem()).contains("the group consumes that topic");
    }

    @Test
    void noPrefixOpensAnInternalTopic() {
        brokerKeys.put(LetterTopics.PREFIX, "");
        List<WriteDeadLettersResponse> direct = new ArrayList<>();

        topics.append(new WriteDeadLettersRequest("__consumer_offsets", 0, 1_000, new byte[0]), direct::add);
        time.runReady();

        assertThat(direct.get(0).errorCode()).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION.code());
    }

    @Test
    void createsTheTopicOnlyIfTheBrokerAllowsIt() {
        exists = false;
        produce("a=1");
        write(new Letter(0, 0, 1, true));
        time.advance(LetterWriter.ALARM_AFTER_MS + 1_000);
        assertThat(created).isEmpty();
        assertThat(alarms.raised().get(0).problem()).contains("does not exist");

        brokerKeys.put(LetterTopics.AUTO_CREATE, "true");
        time.advance(1_000);
        assertThat(created.get(0)).containsEntry(LetterTopics.ENABLE, "true");
        exists = true;
        broker.lead(TARGET);
        time.advance(1_000);

        assertThat(texts()).containsExactly("0 a=1");
    }

    @Test
    void anAttemptEndsAndItsAlarmIsForgotten() {
        exists = false;
        write(new Letter(0, 0, 1, true));

        time.advance(LetterWriter.GIVE_UP_MS + 1_000);
        assertThat(results).containsExactly(false);
        assertThat(alarms.isRaised(LetterAlarm.NAME)).isTrue();
        time.advance(LetterAlarm.FORGET_MS);

        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void lettersAreDroppedWithTheGroupsSettingButNotWithTheLeadership() {
        exists = false;
        write(new Letter(0, 0, 1, true));
        groupKeys.remove(TOPIC_KEY);
        time.advance(1_000);
        assertThat(writer.areWantedBy("g")).isFalse();

        groupKeys.put(TOPIC_KEY, TARGET.topic());
        write(new Letter(0, 0, 1, true));
        broker.follow(ONE, TOPIC_ID, 1, 2, List.of(BROKER, 2), List.of(BROKER, 2));
        time.advance(1_000);

        assertThat(results).containsExactly(true, false);
    }

    @Test
    void anAttemptEndsIfAnotherBrokerHasLedMeanwhile() {
        exists = false;
        broker.lead(TARGET);
        produce("a=1");
        write(new Letter(0, 0, 1, true));

        // The log may have been truncated in epoch 1, and have another record at that offset.
        broker.follow(ONE, TOPIC_ID, 1, 2, List.of(BROKER, 2), List.of(BROKER, 2));
        broker.follow(ONE, TOPIC_ID, 2, BROKER, List.of(BROKER), List.of(BROKER, 2));
        exists = true;
        time.advance(1_000);

        assertThat(texts()).isEmpty();
        assertThat(results).containsExactly(false);
    }

    @Test
    void aCopyIsDroppedIfTheLeaderChangesWhileItIsRead() {
        broker.lead(TARGET);
        produce("a=1");
        copyMs = 500;
        write(new Letter(0, 0, 1, true));

        broker.follow(ONE, TOPIC_ID, 1, 2, List.of(BROKER, 2), List.of(BROKER, 2));
        time.advance(1_000);

        assertThat(texts()).isEmpty();
        assertThat(results).containsExactly(false);
    }

    @Test
    void anAttemptOutlastsSuccessiveEpochsOfItsLeader() {
        exists = false;
        broker.lead(TARGET);
        produce("a=1");
        write(new Letter(0, 0, 1, true));

        broker.follow(ONE, TOPIC_ID, 1, BROKER, List.of(BROKER), List.of(BROKER));
        exists = true;
        time.advance(1_000);

        assertThat(texts()).containsExactly("0 a=1");
    }

    private void produce(String... records) {
        broker.append(ONE, KeyedBatches.of(records), 1, 0);
    }

    private void write(Letter... letters) {
        broker.loopOf(ONE).execute(() -> writer.write("g", source, List.of(letters), results::add));
        time.advance(10);
    }

    private List<LogRecord> letters() {
        return records(broker.contents(TARGET));
    }

    private static List<LogRecord> records(ByteBuffer bytes) {
        List<LogRecord> records = new ArrayList<>();
        try (var reader = new RecordReader(1 << 20)) {
            for (var batches = new RecordBatches(bytes); batches.next(); ) {
                reader.read(batches.batch()).forEachRemaining(records::add);
            }
        }
        return records;
    }

    private List<String> texts() {
        return letters().stream().map(LetterWriterTest::text).toList();
    }

    private static String text(LogRecord letter) {
        Map<String, String> headers = headers(letter);
        return headers.get("__dlq.errors.offset") + " "
                + headers.getOrDefault(LetterBatch.NO_COPY, string(letter.key()) + "=" + string(letter.value()));
    }

    private static Map<String, String> headers(LogRecord letter) {
        return letter.headers().stream().collect(Collectors.toMap(each -> each.key(), each -> string(each.value())));
    }

    private static String string(ByteBuffer bytes) {
        return bytes == null ? "null" : UTF_8.decode(bytes.duplicate()).toString();
    }
}
