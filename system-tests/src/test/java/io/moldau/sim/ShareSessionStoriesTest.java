package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.log.Batches;
import io.moldau.config.ClientConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterClientQuotasRequest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FindCoordinatorRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgePartition;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import io.moldau.protocol.message.ShareAcknowledgeResponse;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchRequest.FetchPartition;
import io.moldau.protocol.message.ShareFetchRequest.FetchTopic;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.message.ShareFetchResponse.PartitionData;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whole brokers, and members that send share fetches and acknowledgements by hand. */
@ExtendWith(QuietLog.class)
class ShareSessionStoriesTest {

    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 2;

    /** Far below the wait of a fetch and the duration of a lock. */
    private static final int SOON_MS = 3_000;

    private static final int WAIT_MS = 20_000;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;

    private World world = new World(0);
    private int clients;
    private Uuid topicId = Uuid.ZERO;

    /** A client with one connection to each broker. */
    private final class Client {
        final String host = "member" + clients++;
        final SimProcess process = new SimProcess(host, world.timeline(), new SimClock(world.timeline()));
        final SimLoop loop = process.loop(host);
        final ClusterClient cluster = new ClusterClient(
                ClientConfig.of(Map.of("bootstrap.servers", world.bootstrap(), "client.id", host)),
                false,
                world.network().transport(host, process, List.of(loop)),
                loop,
                process.clock(),
                process.newChance());

        Client() {
            loop.execute(cluster::refreshMetadata);
            world.runFor(300);
        }

        <R extends ApiMessage> List<R> send(ApiMessage request, Class<R> type) {
            List<R> answers = new ArrayList<>();
            Call<R> call = Call.of(request, type, 2 * WAIT_MS, new RpcCallback<>() {
                @Override
                public void onResponse(R response, int version) {
                    answers.add(response);
                }

                @Override
                public void onFailure(RpcFailure failure) {}
            });
            int highest = request.apiKey().highestVersion();
            loop.execute(() -> cluster.send(1, call.withVersions(highest, highest)));
            return answers;
        }

        void disconnect() {
            loop.execute(cluster::close);
        }
    }

    private final class Member {
        final String id = "m" + clients;
        Client client = new Client();
        int epoch;

        List<ShareFetchResponse> fetch(UnaryOperator<ShareFetchRequest.Builder> change) {
            List<FetchPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new FetchPartition(partition, List.of()))
                    .toList();
            var request = ShareFetchRequest.builder()
                    .groupId(GROUP)
                    .memberId(id)
                    .shareSessionEpoch(epoch++)
                    .maxWaitMs(WAIT_MS)
                    .minBytes(1)
                    .maxRecords(500)
                    .batchSize(500)
                    .topics(List.of(new FetchTopic(topicId, all)));
            return client.send(change.apply(request).build(), ShareFetchResponse.class);
        }

        List<ShareFetchResponse> fetch() {
            return fetch(request -> request);
        }

        /** A fetch that has found nothing. */
        List<ShareFetchResponse> park() {
            List<ShareFetchResponse> answers = fetch();
            world.runFor(SOON_MS);
            assertThat(answers).isEmpty();
            return answers;
        }

        ErrorCode acknowledge(Client through, long first, long last, byte type) {
            var batch = new ShareAcknowledgeRequest.AcknowledgementBatch(first, last, List.of(type));
            var topic = new AcknowledgeTopic(topicId, List.of(new AcknowledgePartition(0, List.of(batch))));
            var response = soon(through.send(
                    new ShareAcknowledgeRequest(GROUP, id, epoch++, false, List.of(topic)),
                    ShareAcknowledgeResponse.class));
            return ErrorCode.of(
                    response.errorCode() != 0
                            ? response.errorCode()
                            : response.responses().get(0).partitions().get(0).errorCode());
        }
    }

    /** Broker 1 leads both partitions, and the group has its start offsets. */
    private Client start(int brokers, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("moldau.share.version", "1");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("min.insync.replicas", "1");
        // The first seed that gives each partition a loop of its own.
        do {
            world = new World(world.seed() + 1);
            world.addBrokers(1, settings);
            world.runUntil(() -> world.broker(1).broker() != null, 30_000, "the start");
        } while (first().partitions().shards().size() < PARTITIONS);
        world.operator().createTopic(TOPIC, PARTITIONS, 1, Map.of("segment.bytes", "100000"));
        world.runUntil(world.operator()::isDone, 30_000, "the topic");
        world.runFor(1_000);
        topicId = Objects.requireNonNull(first().image().topic(TOPIC)).id();
        Client admin = new Client();
        soon(admin.send(
                FindCoordinatorRequest.builder().coordinatorKeys(List.of(GROUP)).build(), ApiMessage.class));
        world.runFor(SOON_MS);
        var join = new ShareGroupHeartbeatRequest(GROUP, "first", 0, null, List.of(TOPIC));
        assertThat(soon(admin.send(join, ShareGroupHeartbeatResponse.class)).errorCode())
                .isZero();
        Member first = new Member();
        soon(first.fetch(request -> request.maxWaitMs(1_000)));
        first.client.disconnect();
        world.addBrokers(brokers - 1, settings);
        world.runFor(SOON_MS);
        return admin;
    }

    private Broker first() {
        return Objects.requireNonNull(world.broker(1).broker());
    }

    private Client start() {
        return start(1, Map.of());
    }

    private <R> R soon(List<R> answers) {
        world.runUntil(() -> !answers.isEmpty(), SOON_MS, "an answer");
        return answers.get(0);
    }

    private void produce(Client client, int partition, int count) {
        var records =
                new MemoryRecords(Unpooled.wrappedBuffer(Batches.of(count, 0).buffer()));
        var data = new TopicProduceData("", topicId, List.of(new PartitionProduceData(partition, records)));
        var request =
                ProduceRequest.builder().acks((short) 1).timeoutMs(SOON_MS).topicData(List.of(data));
        assertThat(soon(client.send(request.build(), ApiMessage.class)).toString())
                .contains("errorCode=0");
    }

    private static Stream<PartitionData> partitions(ShareFetchResponse response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream());
    }

    /** As partition:first-last*deliveries. */
    private List<String> ranges(List<ShareFetchResponse> answers) {
        return partitions(soon(answers))
                .flatMap(partition -> partition.acquiredRecords().stream()
                        .map(range -> "%d:%d-%d*%d"
                                .formatted(
                                        partition.partitionIndex(),
                                        range.firstOffset(),
                                        range.lastOffset(),
                                        range.deliveryCount())))
                .toList();
    }

    @Test
    void recordsAndReleasesWakeAParkedFetch() {
        Client admin = start();
        Member a = new Member();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var parked = a.park();
            produce(admin, partition, 3);
            assertThat(ranges(parked)).containsExactly(partition + ":0-2*1");
        }
        var parked = new Member().park();
        assertThat(a.acknowledge(a.client, 1, 1, RELEASE)).isEqualTo(ErrorCode.NONE);
        assertThat(ranges(parked)).containsExactly("0:1-1*2");
    }

    @Test
    void pitfall4_aParkedFetchEndsWithTheLeadershipAndNamesTheNextLeader() {
        start(2, Map.of());
        var parked = new Member().park();
        world.operator().reassign(new TopicPartition(TOPIC, 1), List.of(2));
        world.runUntil(() -> !parked.isEmpty(), WAIT_MS / 2, "the end of the fetch");
        assertThat(partitions(parked.get(0)).filter(each -> each.errorCode() != 0))
                .singleElement()
                .satisfies(moved -> {
                    assertThat(moved.partitionIndex()).isOne();
                    assertThat(moved.errorCode()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
                    assertThat(moved.currentLeader().leaderId()).isEqualTo(2);
                });
        assertThat(parked.get(0).nodeEndpoints())
                .extracting(ShareFetchResponse.NodeEndpoint::nodeId)
                .containsExactly(2);
    }

    @Test
    void pitfall6_acknowledgementsPassParkedFetchesAndMakeRoomForThem() {
        Client admin = start();
        Member a = new Member();
        produce(admin, 0, 2_000);
        produce(admin, 0, 1);
        assertThat(ranges(a.fetch())).containsExactly("0:0-1999*1");
        var parked = a.park();

        assertThat(a.acknowledge(new Client(), 0, 1_999, ACCEPT)).isEqualTo(ErrorCode.NONE);
        assertThat(ranges(parked)).containsExactly("0:2000-2000*1");

        // Each of two fetches waits for what the other one releases.
        Member b = new Member();
        produce(admin, 0, 1);
        assertThat(ranges(b.fetch())).containsExactly("0:2001-2001*1");
        var ofA = a.fetch(request -> releasing(request, 2_000).maxRecords(1));
        var ofB = b.fetch(request -> releasing(request, 2_001).maxRecords(1));
        assertThat(Stream.concat(ranges(ofA).stream(), ranges(ofB).stream()))
                .containsExactlyInAnyOrder("0:2000-2000*2", "0:2001-2001*2");
    }

    private ShareFetchRequest.Builder releasing(ShareFetchRequest.Builder request, long offset) {
        var batch = new ShareFetchRequest.AcknowledgementBatch(offset, offset, List.of(RELEASE));
        return request.shareAcquireMode((byte) 1)
                .topics(List.of(new FetchTopic(topicId, List.of(new FetchPartition(0, List.of(batch))))));
    }

    @Test
    void aNewSessionEndsTheParkedFetchOfTheLastAndKeepsItsLocks() {
        Client admin = start();
        Member a = new Member();
        produce(admin, 0, 2);
        assertThat(ranges(a.fetch())).containsExactly("0:0-1*1");
        var parked = a.park();
        Client last = a.client;

        a.client = new Client();
        a.epoch = 0;
        soon(a.fetch(request -> request.maxWaitMs(0)));
        assertThat(ranges(parked)).isEmpty();
        last.disconnect();
        var ofOther = new Member().park();
        assertThat(a.acknowledge(a.client, 0, 0, ACCEPT)).isEqualTo(ErrorCode.NONE);

        a.client.disconnect();
        assertThat(ranges(ofOther)).containsExactly("0:1-1*2");
    }

    @Test
    void aMemberThatDisconnectsAtAnyMomentKeepsNoRecordAndNoFile() {
        Client admin = start();
        int events = 40;
        for (int offset = 0; offset < events; offset++) {
            Member leaving = new Member();
            soon(leaving.fetch(request -> request.maxWaitMs(200)));
            produce(admin, 0, 1);
            var unused = leaving.fetch();
            int[] left = {offset};
            world.runUntil(() -> left[0]-- <= 0, SOON_MS, "some events");
            world.network().reset(leaving.client.host, world.broker(1).host());
            leaving.client.disconnect();

            Member next = new Member();
            assertThat(ranges(next.fetch())).singleElement().asString().startsWith("0:" + offset + "-" + offset);
            assertThat(next.acknowledge(next.client, offset, offset, ACCEPT)).isEqualTo(ErrorCode.NONE);
            next.client.disconnect();
        }
        assertThat(world.broker(1).disk().openFiles(TOPIC)).isPositive();
        world.operator().deleteTopic(TOPIC);
        world.runUntil(() -> world.broker(1).disk().openFiles(TOPIC) == 0, 120_000, "the last slice is closed");
    }

    @Test
    void partitionsTakeTurnsWithinTheLimitOfBytes() {
        Client admin = start();
        Member a = new Member();
        soon(a.fetch(request -> request.maxWaitMs(500)));
        for (int i = 0; i < 3 * PARTITIONS; i++) {
            produce(admin, i % PARTITIONS, 1);
        }
        List<String> two = new ArrayList<>(ranges(a.fetch(request -> request.maxBytes(1))));
        two.addAll(ranges(a.fetch(request -> request.maxBytes(1))));
        assertThat(two).containsExactlyInAnyOrder("0:0-0*1", "1:0-0*1");
        assertThat(ranges(a.fetch())).containsExactlyInAnyOrder("0:1-2*1", "1:1-2*1");
    }

    @Test
    void aSessionBeyondTheLimitIsRefusedAfterItsWait() {
        start(
                1,
                Map.of(
                        "group.share.max.size", "1",
                        "group.share.max.share.sessions", "1"));
        Member a = new Member();
        Member b = new Member();
        soon(a.fetch(request -> request.maxWaitMs(0)));
        var refused = b.fetch(request -> request.maxWaitMs(1_000));
        world.runFor(900);
        assertThat(refused).isEmpty();
        assertThat(soon(refused).errorCode()).isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED.code());

        a.epoch = 0;
        assertThat(soon(a.fetch(request -> request.maxWaitMs(0))).errorCode()).isZero();
        a.epoch = -1;
        assertThat(soon(a.fetch()).errorCode()).isZero();
        b.epoch = 0;
        assertThat(soon(b.fetch(request -> request.maxWaitMs(0))).errorCode()).isZero();
    }

    @Test
    void recordsCountAgainstTheFetchQuota() {
        Client admin = start();
        Member a = new Member();
        var quota = new AlterClientQuotasRequest.EntryData(
                List.of(new AlterClientQuotasRequest.EntityData("client-id", a.client.host)),
                List.of(new AlterClientQuotasRequest.OpData("consumer_byte_rate", 500, false)));
        soon(admin.send(new AlterClientQuotasRequest(List.of(quota), false), ApiMessage.class));
        produce(admin, 0, 1_000);
        world.runFor(1_000);
        var answers = a.fetch();
        assertThat(ranges(answers)).containsExactly("0:0-999*1");
        assertThat(answers.get(0).throttleTimeMs()).isPositive();
    }

    @Test
    void aFetchThatWaitsForNoRecordsWaitsForTheDeliveryState() {
        Client admin = start();
        Member a = new Member();
        produce(admin, 0, 2);
        assertThat(ranges(a.fetch(request -> request.minBytes(0)))).containsExactly("0:0-1*1");
        assertThat(ranges(a.fetch(request -> request.minBytes(0)))).isEmpty();

        a.epoch = 0;
        assertThat(ranges(a.fetch(request -> request.minBytes(0)))).isEmpty();
        produce(admin, 1, 1);
        a.epoch = 0;
        assertThat(ranges(a.fetch(request -> request.maxWaitMs(0)))).containsExactly("1:0-0*1");
    }

    @Test
    void aFetchWaitsForItsMinimumOfBytesFromAllPartitionsAndLocksNothingMeanwhile() {
        Client admin = start();
        int threeBatches = 3 * Batches.of(1, 0).buffer().remaining();
        Member a = new Member();
        var parked = a.fetch(request -> request.minBytes(threeBatches));
        produce(admin, 0, 1);
        world.runFor(SOON_MS);
        assertThat(parked).isEmpty();
        assertThat(ranges(new Member().fetch())).containsExactly("0:0-0*1");

        produce(admin, 1, 1);
        produce(admin, 1, 1);
        world.runFor(SOON_MS);
        assertThat(parked).isEmpty();
        produce(admin, 0, 1);
        assertThat(ranges(parked)).containsExactlyInAnyOrder("0:1-1*1", "1:0-1*1");

        produce(admin, 0, 1);
        assertThat(ranges(a.fetch(request -> request.minBytes(threeBatches).maxWaitMs(500))))
                .as("at the end of the wait")
                .containsExactly("0:2-2*1");
        produce(admin, 0, 1);
        assertThat(ranges(a.fetch(request -> request.minBytes(threeBatches).maxRecords(1))))
                .as("with all the records that it may take")
                .containsExactly("0:3-3*1");
    }

    @Test
    void aStateThatIsTooLargeGivesMembersAnErrorAfterWhichTheyFetchAgain() {
        Client admin = start();
        var limit = new IncrementalAlterConfigsRequest.AlterableConfig("max.message.bytes", (byte) 0, "70");
        var topic =
                new IncrementalAlterConfigsRequest.AlterConfigsResource((byte) 2, "__consumer_offsets", List.of(limit));
        soon(admin.send(new IncrementalAlterConfigsRequest(List.of(topic), false), ApiMessage.class));
        world.runFor(SOON_MS);

        assertThat(partitions(soon(new Member().fetch())).map(each -> ErrorCode.of(each.errorCode())))
                .contains(ErrorCode.UNKNOWN_SERVER_ERROR)
                .doesNotContain(ErrorCode.MESSAGE_TOO_LARGE);
    }
}
