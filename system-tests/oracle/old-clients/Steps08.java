import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import kafka.api.FetchRequestBuilder;
import kafka.api.OffsetRequest;
import kafka.api.PartitionOffsetRequestInfo;
import kafka.common.ErrorMapping;
import kafka.common.TopicAndPartition;
import kafka.consumer.Consumer;
import kafka.consumer.ConsumerConfig;
import kafka.javaapi.consumer.SimpleConsumer;
import kafka.message.MessageAndOffset;
import org.apache.kafka.common.utils.Utils;

/** Kafka 0.8.2: the Java producer, SimpleConsumer, and the high-level consumer. The third argument is ZooKeeper. */
class Steps08 extends Steps {
    private final String zooKeeper;
    private final String offsetsStorage;
    private final SimpleConsumer simple;

    Steps08(String[] arguments, String offsetsStorage) {
        super(arguments);
        this.zooKeeper = arguments[2];
        this.offsetsStorage = offsetsStorage;
        String[] address = bootstrap.split(":");
        simple = new SimpleConsumer(address[0], Integer.parseInt(address[1]), 240_000, 65_536, "simple");
    }

    public static void main(String[] arguments) throws Exception {
        new Steps08(arguments, "zookeeper").run();
    }

    @Override
    void read(String topic, long first, long last) {
        for (long next = first; next <= last; ) {
            var response = simple.fetch(new FetchRequestBuilder()
                    .addFetch(topic, 0, next, ConsumerConfig.FetchSize())
                    .build());
            if (response.hasError()) {
                results.add("error " + response.errorCode(topic, 0));
                return;
            }
            long asked = next;
            for (MessageAndOffset one : response.messageSet(topic, 0)) {
                one.message().ensureValid();
                // A compressed set may begin before the offset.
                if (one.offset() >= next && next <= last) {
                    results.add(describe(one.offset(), array(one.message().key()), array(one.message().payload())));
                    next = one.nextOffset();
                }
            }
            if (next == asked) {
                results.add("no whole message in " + response.messageSet(topic, 0).sizeInBytes() + " bytes");
                return;
            }
        }
    }

    @Override
    void offsets(String topic, long timestamp) {
        for (long time : new long[] {OffsetRequest.EarliestTime(), OffsetRequest.LatestTime(), timestamp}) {
            var wanted = Map.of(new TopicAndPartition(topic, 0), new PartitionOffsetRequestInfo(time, 10));
            var response = simple.getOffsetsBefore(
                    new kafka.javaapi.OffsetRequest(wanted, OffsetRequest.CurrentVersion(), "simple"));
            ErrorMapping.maybeThrowException(response.errorCode(topic, 0));
            results.add(Arrays.toString(response.offsets(topic, 0)));
        }
    }

    @Override
    void group(String topic, String group, long last) {
        var connector = Consumer.createJavaConsumerConnector(new ConsumerConfig(settings(
                "zookeeper.connect", zooKeeper,
                "zookeeper.session.timeout.ms", "60000",
                "group.id", group,
                "auto.offset.reset", "smallest",
                "offsets.storage", offsetsStorage)));
        try {
            for (var one : connector.createMessageStreams(Map.of(topic, 1)).get(topic).get(0)) {
                results.add(describe(one.offset(), one.key(), one.message()));
                if (one.offset() >= last) {
                    break;
                }
            }
        } finally {
            connector.shutdown(); // commits
        }
    }

    private static byte[] array(ByteBuffer buffer) {
        return buffer == null ? null : Utils.toArray(buffer);
    }
}
